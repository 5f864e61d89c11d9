using System.Security.Cryptography;
using System.Text;

namespace Keelson.Kinds.Emitting;

/// <summary>
/// A hash of everything that determines the meaning of stored objects: defaults, and a counter in the descriptions for
/// other reasons. Stored objects with the current hash can be returned without decoding.
/// </summary>
internal static class KindShape
{
    private const int Bytes = 4;

    /// <returns>Eight hexadecimal digits.</returns>
    public static string Of(TypeCatalog catalog, DescribedType kind)
    {
        IEnumerable<string> facts = catalog.Reachable(kind).SelectMany(Facts).Order(StringComparer.Ordinal);
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', facts)));
        return Convert.ToHexStringLower(hash.AsSpan(0, Bytes));
    }

    private static IEnumerable<string> Facts(DescribedType type)
    {
        if (type.Shape > 0 || type.DefaultsByHand is not null)
        {
            yield return $"{type.GroupVersion}.{type.Name} {type.Shape} {type.DefaultsByHand}";
        }

        foreach (DescribedField field in type.Fields.Where(field => field.HasDefault))
        {
            string? value = field.IsDisabled ? "off" : field.Default;
            yield return $"{type.GroupVersion}.{type.Name}.{field.Name} {field.IsRoundedToMilli} {value}";
        }
    }
}
