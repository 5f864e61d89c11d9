using System.Security.Cryptography;
using System.Text;

namespace Keelson.Hosting.Flags;

/// <summary>The flags that joining machines inherit, as the program declares them.</summary>
internal sealed class SharedFlags(params IEnumerable<SharedFlag> declared)
{
    /// <summary>Follows a flag's name in the name of the digest of <see cref="SharedFlag.ListNamedFiles"/>.</summary>
    public const char NamedFilesMark = '/';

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
    /// A digest of each compared flag. Only masters know the key, so no token can be guessed from it. The files that a
    /// flag's file names have a digest of their own, since release 0.6.0 does not compare them.
    /// </summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public Dictionary<string, string> Digest(string directory, FlagSet flags)
    {
        byte[] key = File.ReadAllBytes(KeyPathIn(directory));
        Dictionary<string, string> digests = [];
        void Add(string name, IEnumerable<string> texts) => digests[name] = Convert.ToHexStringLower(
            HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{name}={string.Join('\n', texts)}")), 0, DigestBytes);

        foreach (SharedFlag flag in All.Where(flag => flag.IsCompared && flags.FindAll(flag.Name).Length > 0))
        {
            Add(flag.Name, flags.FindAll(flag.Name).Select(flag.ReadComparedText));
            if (flag.ListNamedFiles is not null)
            {
                Add(flag.Name + NamedFilesMark, flags.FindAll(flag.Name).Select(flag.ReadNamedText));
            }
        }

        return digests;
    }
}
