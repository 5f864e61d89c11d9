using Keelson.Objects.Patches;

namespace Keelson.Objects.Schemas;

/// <summary>
/// Earlier packages stored a <see cref="Quantity"/> or <see cref="IntOrString"/> as an object of its C# properties, in
/// the program's naming policy, and perhaps without default values.
/// </summary>
internal static class LegacyScalars
{
    private static readonly string[] QuantityNames = ["FORMAT", "VALUE", "MILLIVALUE", "ISZERO", "ISWHOLE"];

    /// <summary>Replaces those objects at every depth.</summary>
    public static DocumentNode ConvertAll(DocumentNode value)
    {
        if (value is DocumentList list)
        {
            for (int index = 0; index < list.Elements.Count; index++)
            {
                list.Elements[index] = ConvertAll(list.Elements[index]);
            }
        }
        else if (value is DocumentObject fields)
        {
            foreach (string name in fields.Members.Keys.ToArray())
            {
                fields.Members[name] = ConvertAll(fields.Members[name]);
            }

            return Convert(fields) ?? value;
        }

        return value;
    }

    /// <summary>The value in the API's form; null if the object is not such a value.</summary>
    public static DocumentScalar? Convert(DocumentObject value)
    {
        Dictionary<string, DocumentScalar?> fields = [];
        foreach ((string name, DocumentNode member) in value.Members)
        {
            fields[string.Concat(name.Where(char.IsLetter)).ToUpperInvariant()] = member as DocumentScalar;
        }

        if (fields.Keys.All(static name => name is "NUMBER" or "TEXT"))
        {
            return fields.GetValueOrDefault("TEXT") is { Kind: ScalarKind.Text } text ? text
                : fields.GetValueOrDefault("NUMBER") is { Kind: ScalarKind.Number } number ? number
                : null;
        }

        // The thousandths of a very large value were cut off.
        bool isWhole = fields.GetValueOrDefault("ISWHOLE") == DocumentScalar.True;
        long? amount = fields.GetValueOrDefault("ISZERO") == DocumentScalar.True ? 0
            : Documents.IntegerOf(fields.GetValueOrDefault(isWhole ? "VALUE" : "MILLIVALUE") ?? DocumentScalar.Null);
        return amount is { } known && fields.Keys.All(QuantityNames.Contains)
            && Enum.TryParse(fields.GetValueOrDefault("FORMAT")?.Text ?? "0", true, out QuantityFormat format)
            && Enum.IsDefined(format)
                ? new(ScalarKind.Text, $"{(isWhole ? Quantity.Of(known, format) : Quantity.OfMilli(known, format))}")
                : null;
    }
}
