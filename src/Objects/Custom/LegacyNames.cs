using Keelson.Objects.Patches;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Custom;

/// <summary>
/// Up to 0.4.0, JsonSerializer wrote parts such as a LabelSelector with the names of their C# properties. Programs may
/// have stored that JSON, and the API's reader would skip all its fields.
/// </summary>
internal static class LegacyNames
{
    /// <summary>Whether it is an object whose first name begins with a capital.</summary>
    public static bool AreIn(ReadOnlySpan<byte> json) =>
        json[0] == '{' && char.IsAsciiLetterUpper((char)json[json.IndexOf((byte)'"') + 1]);

    public static void Replace(DocumentNode value, TypeTable table)
    {
        if (value is not DocumentObject fields)
        {
            return;
        }

        foreach ((string name, DocumentNode member) in fields.Members.ToArray())
        {
            FieldRow? field = table.Fields.FirstOrDefault(each => IsPropertyOf(each, name));
            fields.Members.Remove(name);
            fields.Members[field?.Name ?? name] = member;
            if (field?.Object is not { } inner)
            {
                continue;
            }

            IEnumerable<DocumentNode> values = member switch
            {
                DocumentList list => list.Elements,
                DocumentObject map when field.Shape == FieldShape.Map => map.Members.Values,
                _ => [member],
            };
            foreach (DocumentNode below in values)
            {
                Replace(below, inner);
            }
        }
    }

    private static bool IsPropertyOf(FieldRow field, string name) =>
        name.Equals(string.Concat(field.Name.Where(char.IsAsciiLetterOrDigit)), StringComparison.OrdinalIgnoreCase);
}
