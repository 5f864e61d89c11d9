using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Tables;

namespace Keelson.Objects;

/// <summary>
/// Writes an object as the body of a server-side apply, which claims ownership of every field that it has.
/// </summary>
internal static class AppliedJson
{
    /// <summary>
    /// Leaves out managedFields, and what ordinary JSON has although nobody set it: nulls, and zeros and empty objects
    /// in fields that cannot be null. A spec or a status of your own is written as it is.
    /// </summary>
    public static ReadOnlyMemory<byte> Write(KubernetesObject value)
    {
        var output = new PooledBuffer();
        ObjectJson.Write(new JsonWriter(output), value);
        var body = (DocumentObject)DocumentNode.Parse(output.Written);
        ((DocumentObject)body.Members["metadata"]).Members.Remove("managedFields");
        Trim(body, value.Kind.Table);
        output.Clear();
        body.WriteTo(new JsonWriter(output));
        byte[] written = output.Written.ToArray();
        output.Release();
        return written;
    }

    private static void Trim(DocumentObject value, TypeTable table)
    {
        foreach ((string name, DocumentNode member) in value.Members)
        {
            FieldRow? field = table.Find(name);
            if (field?.Object is { } inner)
            {
                IEnumerable<DocumentNode> objects = member is DocumentList list ? list.Elements
                    : field.Shape == FieldShape.Map && member is DocumentObject map ? map.Members.Values
                    : [member];
                foreach (DocumentObject below in objects.OfType<DocumentObject>())
                {
                    Trim(below, inner);
                }
            }

            if (field is not null && (member.IsNull || (field.IsAlwaysEncoded && IsZero(member))))
            {
                value.Members.Remove(name);
            }
        }
    }

    private static bool IsZero(DocumentNode value) => value is DocumentObject { Members.Count: 0 }
        or DocumentScalar { Kind: ScalarKind.Text, Text: "" }
        or DocumentScalar { Kind: not ScalarKind.Text, Text: "0" or "false" };
}
