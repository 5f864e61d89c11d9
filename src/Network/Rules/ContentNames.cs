using System.Security.Cryptography;
using System.Text;

namespace Keelson.Network.Rules;

/// <summary>Names derived from a hash of a text, the same in every process.</summary>
internal static class ContentNames
{
    /// <summary>Long enough that no tenant can find a collision with another's name.</summary>
    private const int HashBytes = 12;

    public static string Of(string prefix, string text) =>
        $"{prefix}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, HashBytes)}";
}
