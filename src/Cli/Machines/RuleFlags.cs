using System.Security.Cryptography;
using System.Text;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Machines;

/// <summary>
/// The <see cref="SharedFlags"/> that decide who a client is, what it may do, and how that is recorded and stored. A
/// client may reach any master, so these are compared among them.
/// </summary>
internal static class RuleFlags
{
    private const int DigestBytes = 16;

    /// <summary>For these flags the file's contents are compared, not its path.</summary>
    private static readonly string[] OfContents =
    [
        "--token-auth-file", "--authentication-config", "--authorization-config", "--oidc-ca-file",
        "--requestheader-client-ca-file", "--service-account-key-file", "--audit-policy-file", EncryptionFlags.FileFlag,
    ];

    /// <summary>Each master may have its own credentials in these files, so only their presence is compared.</summary>
    private static readonly string[] OfKubeconfigs =
    [
        "--authentication-token-webhook-config-file", "--authorization-webhook-config-file",
        "--audit-webhook-config-file",
    ];

    private static readonly string[] OfValues =
    [
        "--anonymous-auth", "--oidc-issuer-url", "--oidc-client-id", "--oidc-username-claim", "--oidc-username-prefix",
        "--oidc-groups-claim", "--oidc-groups-prefix", "--oidc-required-claim", "--oidc-signing-algs",
        "--requestheader-allowed-names", "--requestheader-username-headers", "--requestheader-uid-headers",
        "--requestheader-group-headers", "--requestheader-extra-headers-prefix",
        "--authentication-token-webhook-version", "--authentication-token-webhook-cache-ttl",
        "--authorization-mode", "--authorization-webhook-version", "--authorization-webhook-cache-authorized-ttl",
        "--authorization-webhook-cache-unauthorized-ttl", "--service-account-issuer", "--api-audiences",
        "--service-account-jwks-uri", "--service-account-max-token-expiration",
        "--service-account-extend-token-expiration", "--disable-admission-plugins", EncryptionFlags.ReloadFlag,
    ];

    /// <summary>
    /// Only the paths go to other masters: the files have keys, and name further files. A master that lacks one does
    /// not start.
    /// </summary>
    public static IReadOnlyList<string> OfFiles { get; } = [.. OfContents, .. OfKubeconfigs];

    public static IReadOnlyList<string> All { get; } = [.. OfFiles, .. OfValues];

    /// <summary>
    /// A digest of the value of each of these flags on the command line. The digests use a key that only masters know,
    /// so that no token can be guessed from them.
    /// </summary>
    /// <param name="directory">The master's.</param>
    /// <param name="words">A command line.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static Dictionary<string, string> Digest(string directory, IReadOnlyList<string> words)
    {
        byte[] key = File.ReadAllBytes(Path.Combine(directory, "pki", "service-accounts.key"));
        return (from name in All
                let values = SharedFlags.FindAll(words, name)
                where values.Count > 0
                let text = string.Join('\n', values.Select(value => TextOf(name, value)))
                let digest = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{name}={text}"))
                select (name, Convert.ToHexStringLower(digest, 0, DigestBytes))).ToDictionary();
    }

    /// <summary>
    /// Whether the server reloads the flag's file when it changes. Other files are read only at startup.
    /// </summary>
    public static bool IsReloaded(string name, IReadOnlyList<string> flags) =>
        name is "--authentication-config" or "--authorization-config" || (name == EncryptionFlags.FileFlag
            && "true".Equals(SharedFlags.Find(flags, EncryptionFlags.ReloadFlag), StringComparison.OrdinalIgnoreCase));

    private static string TextOf(string name, string value) =>
        OfContents.Contains(name) ? File.ReadAllText(value) : OfKubeconfigs.Contains(name) ? "" : value;
}
