using System.Security.Cryptography;
using System.Text;

namespace Keelson.Hosting.Flags;

/// <summary>The flags that joining machines inherit, as the program declares them.</summary>
internal sealed class SharedFlags(params IEnumerable<SharedFlag> declared)
{
    private const int DigestBytes = 16;

    public IReadOnlyList<SharedFlag> All { get; } = [.. declared.OrderBy(static flag => flag.Sharing)];

    public IEnumerable<string> CopiedFiles =>
        from flag in All where flag.Sharing == FlagSharing.CopiedFile select flag.Name;

    /// <summary>The file with the key of the digests.</summary>
    public static string KeyPathIn(string directory) => Path.Combine(directory, "pki", "service-accounts.key");

    /// <param name="word">NAME or NAME=VALUE.</param>
    public SharedFlag? Find(string word) => All.FirstOrDefault(flag => flag.Name == GivenFlag.NameOf(word));

    /// <summary>Nodes take no other flags from their cluster, whatever it sends.</summary>
    public IReadOnlyList<string> ForNodes(IEnumerable<string> words) =>
        [.. words.Where(word => Find(word)?.Sharing == FlagSharing.AllMachines)];

    /// <summary>
    /// A digest of each compared flag. Only masters know the key, so no token can be guessed from it.
    /// </summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public Dictionary<string, string> Digest(string directory, FlagSet flags)
    {
        byte[] key = File.ReadAllBytes(KeyPathIn(directory));
        return (from flag in All
                let values = flags.FindAll(flag.Name)
                where flag.IsCompared && values.Length > 0
                let text = string.Join('\n', values.Select(flag.ReadComparedText))
                let digest = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{flag.Name}={text}"))
                select (flag.Name, Convert.ToHexStringLower(digest, 0, DigestBytes))).ToDictionary();
    }
}
