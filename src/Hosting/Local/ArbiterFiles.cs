using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Options;

namespace Keelson.Hosting.Local;

/// <summary>
/// All that an arbiter has in <c>pki</c>: certificates of CAs, and its own with its key. An arbiter cannot sign, so its
/// certificate names no address and lasts as long as the CA.
/// </summary>
internal static class ArbiterFiles
{
    /// <summary>Certificate and key share a file, so that a crash cannot leave the one without the other.</summary>
    public const string Own = "store-arbiter.pem";

    public const string Subject = "CN=keelson-store-arbiter";

    private const string StoreCA = "store-ca.crt";

    /// <summary>The first two identify the cluster, as on a node.</summary>
    private static readonly string[] Authorities = ["serving-ca.crt", "node-ca.crt", StoreCA];

    /// <param name="read">Returns the text of a master's file, by its name in <c>pki</c>.</param>
    /// <returns>The texts of an arbiter's files, by name.</returns>
    public static Dictionary<string, string> Create(Func<string, string> read, DateTimeOffset now)
    {
        using Authority ca = AuthorityBundle.Load(read(StoreCA), read("store-ca.key")).Signer;
        using X509Certificate2 own = ca.Sign(
            new X500DistinguishedName(Subject), "", null, now, new DateTimeOffset(ca.Certificate.NotAfter) - now);
        Dictionary<string, string> files = Authorities.ToDictionary(static name => name, read);
        files[Own] = $"{own.ExportCertificatePem()}\n{own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}\n";
        return files;
    }

    /// <exception cref="IOException">The directory has keys of a master, as after an interrupted join.</exception>
    public static void Install(string directory, Dictionary<string, string> files)
    {
        IEnumerable<string> keys = CertificateFiles.SharedFiles
            .Where(static name => Path.GetExtension(name) == ".key").Append(SecretsKeyFile.Name);
        if (keys.Select(name => PathOf(directory, name)).FirstOrDefault(File.Exists) is { } key)
        {
            throw new IOException(
                $"{key} is a master's key, which an arbiter must not have: remove its folder, or name another "
                + "--data-dir");
        }

        foreach (string name in Authorities.Append(Own))
        {
            PrivateFiles.Write(PathOf(directory, name), files[name]);
        }
    }

    /// <summary>The TLS settings between members, for an arbiter or a master.</summary>
    public static TransportSecurity PeerSecurityOf(string directory, bool isArbiter) => new()
    {
        CertificateFile = PathOf(directory, isArbiter ? Own : "store-peer.crt"),
        KeyFile = PathOf(directory, isArbiter ? Own : "store-peer.key"),
        TrustedAuthorityFile = PathOf(directory, StoreCA),
        RequiresClientCertificate = true,

        // Machines have several addresses, and only members have a certificate of this CA.
        SkipsAddressCheck = true,
        SubjectForAnyAddress = Subject,
        IsDismissed = certificate => HintFile.RevokedArbiters.Read(directory).Contains(HashOf(certificate)),
    };

    /// <summary>Identifies an arbiter's present certificate.</summary>
    public static string ReadOwnHash(string directory)
    {
        using var own = X509Certificate2.CreateFromPem(File.ReadAllText(PathOf(directory, Own)));
        return HashOf(own);
    }

    /// <summary>
    /// The hash of the public key, since the holder of an ECDSA certificate can give it another valid signature.
    /// </summary>
    private static string HashOf(X509Certificate certificate) =>
        Convert.ToHexStringLower(SHA256.HashData(certificate.GetPublicKey()));

    private static string PathOf(string directory, string name) => Path.Combine(directory, "pki", name);
}
