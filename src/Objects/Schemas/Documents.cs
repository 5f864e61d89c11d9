using System.Text;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Rules;

namespace Keelson.Objects.Schemas;

/// <summary>Copies and writes the JSON trees of custom objects.</summary>
internal static class Documents
{
    private static readonly Comparison<KeyValuePair<string, DocumentNode>> ByName =
        static (left, right) => ByteOrder.Compare(left.Key, right.Key);

    public static T Copy<T>(T value)
        where T : DocumentNode
    {
        long size = 0;
        return (T)value.Clone(depth: 1, ref size);
    }

    public static DocumentNode Of(ObjectMeta metadata)
    {
        var output = new PooledBuffer();
        ObjectMeta.WriteJson(new JsonWriter(output), metadata);
        DocumentNode value = DocumentNode.Parse(output.Written);
        output.Release();
        return value;
    }

    /// <summary>Null if the value is no integer of 64 bits.</summary>
    public static long? IntegerOf(DocumentScalar value) => value.Kind == ScalarKind.Number
        && long.TryParse(value.Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long whole)
            ? whole
            : null;

    /// <summary>For an error message.</summary>
    public static FieldValue ToFieldValue(DocumentNode value)
    {
        if (value is DocumentScalar { Kind: ScalarKind.Number } number)
        {
            value = new DocumentScalar(ScalarKind.Number, PrintNumber(number));
        }

        return value is DocumentScalar { Kind: ScalarKind.Text } text ? text.Text : FieldValue.Of(value, Write);
    }

    /// <summary>As Go prints a number for people, which differs from JSON for large and small fractions.</summary>
    public static string PrintNumber(DocumentScalar number) =>
        IntegerOf(number) is null && double.Parse(number.Text, CultureInfo.InvariantCulture) is var real
            && double.IsFinite(real)
            ? GoNumbers.InText(real)
            : number.Text;

    /// <summary>As <see cref="Write"/> writes it.</summary>
    public static string TextOf(DocumentNode value)
    {
        var output = new PooledBuffer();
        Write(new JsonWriter(output), value);
        string text = Encoding.UTF8.GetString(output.Written);
        output.Release();
        return text;
    }

    /// <summary>With sorted names, so that equal values have equal bytes.</summary>
    public static void Write(JsonWriter json, DocumentNode value)
    {
        switch (value)
        {
            case DocumentObject members:
                json.BeginObject();
                WriteMembers(json, members);
                json.EndObject();
                break;
            case DocumentList list:
                json.BeginArray();
                foreach (DocumentNode element in list.Elements)
                {
                    json.Separate();
                    Write(json, element);
                }

                json.EndArray();
                break;
            default:
                value.WriteTo(json);
                break;
        }
    }

    /// <summary>Writes the members into an object that was already begun.</summary>
    public static void WriteMembers(JsonWriter json, DocumentObject value)
    {
        KeyValuePair<string, DocumentNode>[] members = [.. value.Members];
        members.AsSpan().Sort(ByName);
        foreach ((string name, DocumentNode member) in members)
        {
            json.Property(name);
            Write(json, member);
        }
    }
}
