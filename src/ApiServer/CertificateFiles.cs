using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Certificates;

/// <summary>
/// The certificates of a data directory, in <c>pki</c>: CAs for servers, clients and clients of the store, and the
/// certificates that they signed. Created at the first start; the signed ones are renewed.
/// </summary>
public sealed class CertificateFiles : IDisposable
{
    /// <summary>The name in the certificate by which aggregated servers recognise the API server.</summary>
    internal const string FrontProxyName = "front-proxy-client";

    internal const int TokenKeyBits = 2048;

    internal static readonly TimeSpan Validity = TimeSpan.FromDays(365);

    /// <summary>Certificates that expire sooner are renewed.</summary>
    private static readonly TimeSpan RenewBefore = TimeSpan.FromDays(90);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, RotatingCertificate> _rotating = [];
    private readonly string _folder;
    private readonly TimeProvider _time;
    private volatile Dictionary<string, AuthorityBundle> _authorities;
    private volatile int _version;

    public CertificateFiles(string dataDirectory, TimeProvider time)
    {
        _folder = Path.Combine(dataDirectory, "pki");
        _time = time;
        PrivateFiles.CreateDirectory(_folder);
        _authorities = LoadAuthorities();
    }

    /// <summary>Raised when the CAs and the token keys have been read again.</summary>
    internal event Action? Reloaded;

    internal static IReadOnlyList<string> AuthorityNames { get; } =
        ["serving-ca", "client-ca", "store-ca", "node-ca", "front-proxy-ca"];

    /// <summary>The files in <c>pki</c> that all API servers of a cluster have in common.</summary>
    public static IReadOnlyList<string> SharedFiles { get; } =
    [
        .. from ca in AuthorityNames
           from extension in (string[])["crt", "key"]
           select $"{ca}.{extension}",
        "service-accounts.key",
    ];

    /// <summary>Signs the tokens of service accounts. RSA, because every client library can verify that.</summary>
    public RSA LoadTokenKey()
    {
        string path = TokenKeyFile;
        var key = RSA.Create(TokenKeyBits);
        if (File.Exists(path))
        {
            // During a rotation, the others are only accepted.
            string text = File.ReadAllText(path);
            key.ImportFromPem(AuthorityBundle.Split(text).FirstOrDefault(text));
        }
        else
        {
            PrivateFiles.Write(path, key.ExportPkcs8PrivateKeyPem());
        }

        return key;
    }

    /// <summary>Signs the server's certificate; clients trust it.</summary>
    public Authority Servers => ServerCAs.Signer;

    /// <summary>Signs client certificates; the server trusts it.</summary>
    public Authority Clients => ClientCAs.Signer;

    internal AuthorityBundle ServerCAs => _authorities["serving-ca"];

    internal AuthorityBundle ClientCAs => _authorities["client-ca"];

    /// <summary>Counts the reloads.</summary>
    internal int Version => _version;

    internal string TokenKeyFile => PathOf("service-accounts", "key");

    /// <summary>
    /// Signs certificates for clients of the store. Whoever can write to the store controls the cluster.
    /// </summary>
    private AuthorityBundle StoreClients => _authorities["store-ca"];

    /// <summary>Signs the certificate by which nodes recognise the API server.</summary>
    internal AuthorityBundle NodeClients => _authorities["node-ca"];

    /// <summary>
    /// Signs the front proxy certificate, whose holder may name the requesting user to aggregated servers.
    /// </summary>
    internal AuthorityBundle FrontProxies => _authorities["front-proxy-ca"];

    internal TimeProvider Time => _time;

    private DateTimeOffset Now => _time.GetUtcNow();

    /// <summary>The server's certificate, for its names and addresses.</summary>
    internal RotatingCertificate LoadServing(
        string file, IEnumerable<string> names, IEnumerable<IPAddress> addresses) =>
        LoadServer(file, ServingTls.Subject, names, addresses);

    private RotatingCertificate LoadServer(
        string file, string subject, IEnumerable<string> names, IEnumerable<IPAddress> addresses)
    {
        X509Extension extension = ServingTls.Encode(names, addresses);
        return Track(
            file,
            () => Servers.Sign(
                new X500DistinguishedName(subject),
                Authority.ServerAuthentication,
                extension,
                Now,
                Validity),
            kept => kept.Extensions.Any(other => other.Oid?.Value == extension.Oid?.Value
                && other.RawData.AsSpan().SequenceEqual(extension.RawData)));
    }

    /// <summary>The certificate of a cluster administrator.</summary>
    internal X509Certificate2 LoadAdmin() => Track("admin", () => Clients.Sign(
        new X500DistinguishedName("CN=keelson-admin, O=system:masters"),
        Authority.ClientAuthentication,
        null,
        Now,
        Validity)).Current;

    /// <summary>
    /// TLS settings for the store's port, which only clients with the certificate <c>pki/store-client</c> may use.
    /// </summary>
    public Func<SslServerAuthenticationOptions> ServeStore()
    {
        Track("store-client", () => StoreClients.Signer.Sign(
            new X500DistinguishedName("CN=keelson-store-client"), Authority.ClientAuthentication, null, Now, Validity));
        RotatingCertificate serving = ServingTls.Load(this, "store-serving", []);
        return () => new SslServerAuthenticationOptions
        {
            ServerCertificateContext = serving.Context,
            ClientCertificateRequired = true,
            CertificateChainPolicy = ChainPolicies.Unverified(),
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is X509Certificate2 presented
                && StoreClients.HasSignedClient(presented, Now),
        };
    }

    /// <summary>The files for peer connections between members of the store, as both server and client.</summary>
    public (string Certificate, string Key, string CA) PreparePeer(IPAddress address)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(address);
        Track(
            "store-peer",
            () => StoreClients.Signer.Sign(
                new X500DistinguishedName("CN=keelson-store-peer"), "", names.Build(), Now, Validity),
            kept => kept.MatchesHostname($"{address}"));
        return (PathOf("store-peer", "crt"), PathOf("store-peer", "key"), PathOf("store-ca", "crt"));
    }

    /// <summary>TLS settings for a node's port, which only the API server may use.</summary>
    public Func<SslServerAuthenticationOptions> ServeNode(IPAddress address)
    {
        RotatingCertificate serving = LoadNode(address);
        return () => new SslServerAuthenticationOptions
        {
            ServerCertificateContext = serving.Context,
            ClientCertificateRequired = true,
            CertificateChainPolicy = ChainPolicies.Unverified(),
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is X509Certificate2 presented
                && NodeClients.HasSignedClient(presented, Now),
        };
    }

    /// <summary>The certificate of the node in the API server's process.</summary>
    internal RotatingCertificate LoadNode(IPAddress address) =>
        LoadServer("node-serving", "CN=keelson-node", [], [address]);

    /// <summary>TLS settings with which the API server connects to nodes as a master.</summary>
    internal SslClientAuthenticationOptions NodeClientTls() =>
        NodeClientTls("node-client", new("CN=keelson-apiserver, O=system:masters"));

    /// <summary>
    /// TLS settings with which the API server connects to nodes for its users. The role of that name allows a
    /// kubelet's API, and nothing that is for masters.
    /// </summary>
    internal SslClientAuthenticationOptions NodeProxyTls() =>
        NodeClientTls("node-proxy", new("CN=system:keelson-node-proxy"));

    private SslClientAuthenticationOptions NodeClientTls(string file, X500DistinguishedName subject)
    {
        return new SslClientAuthenticationOptions
        {
            LocalCertificateSelectionCallback = Track(
                file,
                () => NodeClients.Signer.Sign(subject, Authority.ClientAuthentication, null, Now, Validity),
                kept => kept.SubjectName.RawData.AsSpan().SequenceEqual(subject.RawData)).ClientSelector(),
            CertificateChainPolicy = ChainPolicies.Rooted(ServerCAs.Trusted),
        };
    }

    /// <summary>TLS settings with which the API server connects to those of other masters.</summary>
    internal SslClientAuthenticationOptions MasterClientTls() => new()
    {
        ClientCertificateContext = SslStreamCertificateContext.Create(
            TlsKeys.MakeUsable(LoadAdmin()), additionalCertificates: null, offline: true),
        CertificateChainPolicy = ChainPolicies.Rooted(ServerCAs.Trusted),
    };

    /// <summary>The certificate with which the API server connects to aggregated servers.</summary>
    internal RotatingCertificate LoadFrontProxy() => Track(FrontProxyName, () => FrontProxies.Signer.Sign(
        new X500DistinguishedName($"CN={FrontProxyName}"), Authority.ClientAuthentication, null, Now, Validity));

    /// <summary>Reads the CAs again, and replaces the certificates of those that no longer sign.</summary>
    /// <exception cref="IOException">A certificate cannot be replaced.</exception>
    internal void Reload()
    {
        _authorities = LoadAuthorities();
        lock (_lock)
        {
            _rotating.Values.ToList().ForEach(static kept => kept.Reload());
            Reloaded?.Invoke();
            _version++;
        }
    }

    /// <summary>Replaces those of the certificates in use that expire soon.</summary>
    /// <returns>What could not be done.</returns>
    internal List<string> Renew()
    {
        List<string> errors = [];
        lock (_lock)
        {
            foreach ((string file, RotatingCertificate kept) in _rotating)
            {
                try
                {
                    kept.Reload();
                    if (!HasTimeLeft(kept.Current))
                    {
                        errors.Add($"{file} expires with its CA, at {kept.Current.NotAfter.ToUniversalTime():u}");
                    }
                }
                catch (Exception exception)
                    when (exception is IOException or UnauthorizedAccessException or CryptographicException)
                {
                    errors.Add($"{file}: {exception.Message}");
                }
            }
        }

        return errors;
    }

    public void Dispose() => _authorities.Values.ToList().ForEach(static bundle => bundle.Signer.Dispose());

    /// <summary>A certificate that is not valid yet was made while the clock was wrong.</summary>
    private bool HasTimeLeft(X509Certificate2 certificate) =>
        certificate.NotAfter - Now.LocalDateTime > RenewBefore && new DateTimeOffset(certificate.NotBefore) <= Now;

    private Dictionary<string, AuthorityBundle> LoadAuthorities() =>
        AuthorityNames.ToDictionary(static name => name, LoadOrCreate);

    private AuthorityBundle LoadOrCreate(string file)
    {
        if (File.Exists(PathOf(file, "key")))
        {
            return AuthorityBundle.Load(File.ReadAllText(PathOf(file, "crt")), File.ReadAllText(PathOf(file, "key")));
        }

        if (File.Exists(PathOf(file, "crt")))
        {
            // The certificate's key may only be mislaid or kept elsewhere, and the certificate cannot be made again.
            string hash = Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(PathOf(file, "crt"))), 0, 4);
            File.Move(PathOf(file, "crt"), PathOf(file, $"crt.without-key-{hash}"), overwrite: true);
        }

        var created = Authority.Create($"keelson-{file}", Now);
        return new AuthorityBundle(created, [Save(file, created.Certificate)]);
    }

    /// <summary>The existing certificate while it is valid long enough, else a new one.</summary>
    private RotatingCertificate Track(
        string file, Func<X509Certificate2> create, Func<X509Certificate2, bool>? isUsable = null)
    {
        X509Certificate2 Find() =>
            Load(file) is { } found && HasTimeLeft(found) && isUsable?.Invoke(found) != false
                && !_authorities.Values.Any(bundle => bundle.HasOutdated(found))
                ? found
                : Save(file, create());

        lock (_lock)
        {
            if (_rotating.TryGetValue(file, out RotatingCertificate? kept))
            {
                kept.Reload(Find);
                return kept;
            }

            return _rotating[file] = new RotatingCertificate(Find);
        }
    }

    private X509Certificate2? Load(string file)
    {
        if (!File.Exists(PathOf(file, "key")))
        {
            return null;
        }

        try
        {
            return X509Certificate2.CreateFromPemFile(PathOf(file, "crt"), PathOf(file, "key"));
        }
        catch (Exception exception) when (exception is ArgumentException or CryptographicException)
        {
            // The key belongs to an older certificate: the process ended in the middle of a renewal.
            return null;
        }
    }

    /// <summary>The key is written last: a certificate without a key is ignored.</summary>
    private X509Certificate2 Save(string file, X509Certificate2 certificate)
    {
        PrivateFiles.Write(PathOf(file, "crt"), certificate.ExportCertificatePem());
        PrivateFiles.Write(PathOf(file, "key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        return certificate;
    }

    private string PathOf(string file, string extension) => Path.Combine(_folder, $"{file}.{extension}");
}
