using System.Security.Cryptography;
using System.Text;

namespace Keelson.Network.Rules;

/// <summary>Names that follow from a text, the same in every process.</summary>
internal static class ContentNames
{
    /// <summary>Enough that no tenant finds a text with the name of another's.</summary>
    private const int HashBytes = 12;

    public static string Of(string prefix, string text) =>
        $"{prefix}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, HashBytes)}";
}
