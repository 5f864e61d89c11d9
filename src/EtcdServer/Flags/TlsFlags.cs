using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.Flags;

/// <summary>Encryption, and who may connect.</summary>
internal static class TlsFlags
{
    public static readonly Flag[] All =
    [
        Client("cert-file", FlagKind.Path, "Serving certificate for clients. Reloaded on change.",
            static (tls, value) => tls with { CertificateFile = value.Text }),
        Client("key-file", FlagKind.Path, "Private key for --cert-file.",
            static (tls, value) => tls with { KeyFile = value.Text }),
        Client("client-cert-auth", FlagKind.Boolean, "Require client certificates.",
            static (tls, value) => tls with { RequiresClientCertificate = value.Boolean }),
        Client("trusted-ca-file", FlagKind.Path, "Require client certificates signed by this CA bundle.",
            static (tls, value) => tls with { TrustedAuthorityFile = value.Text }),
        Client("auto-tls", FlagKind.Boolean, "Generate a self-signed certificate if none is given.",
            static (tls, value) => tls with { IsAutomatic = value.Boolean }),
        Client("client-cert-file", FlagKind.Path, "Certificate of etcd's gateway; only checked here.",
            static (tls, value) => tls with { ClientCertificateFile = value.Text }),
        Client("client-key-file", FlagKind.Path, "Private key for --client-cert-file.",
            static (tls, value) => tls with { ClientKeyFile = value.Text }),
        Client("client-crl-file", FlagKind.Path, "Revocation list (CRL) for clients' certificates.",
            static (tls, value) => tls with { RevocationListFile = value.Text }),
        Client("client-cert-allowed-hostname", FlagKind.List,
            "Host names allowed in client certificates.",
            static (tls, value) => tls with { AllowedHostNames = value.Words }),
        Peer("peer-cert-file", FlagKind.Path, "Certificate for peer connections. Reloaded on change.",
            static (tls, value) => tls with { CertificateFile = value.Text }),
        Peer("peer-key-file", FlagKind.Path, "Private key for --peer-cert-file.",
            static (tls, value) => tls with { KeyFile = value.Text }),
        Peer("peer-client-cert-auth", FlagKind.Boolean, "Require client certificates from peers.",
            static (tls, value) => tls with { RequiresClientCertificate = value.Boolean }),
        Peer("peer-trusted-ca-file", FlagKind.Path, "Require peer certificates signed by this CA bundle.",
            static (tls, value) => tls with { TrustedAuthorityFile = value.Text }),
        Peer("peer-auto-tls", FlagKind.Boolean, "Generate a peer certificate if none is given; trust any peer.",
            static (tls, value) => tls with { IsAutomatic = value.Boolean }),
        Peer("peer-client-cert-file", FlagKind.Path, "Separate certificate for outgoing peer connections.",
            static (tls, value) => tls with { ClientCertificateFile = value.Text }),
        Peer("peer-client-key-file", FlagKind.Path, "Private key for --peer-client-cert-file.",
            static (tls, value) => tls with { ClientKeyFile = value.Text }),
        Peer("peer-crl-file", FlagKind.Path, "Revocation list (CRL) for members' certificates.",
            static (tls, value) => tls with { RevocationListFile = value.Text }),
        Peer("peer-cert-allowed-cn", FlagKind.List, "Common names allowed in peer certificates.",
            static (tls, value) => tls with { AllowedCommonNames = value.Words }),
        Peer("peer-cert-allowed-hostname", FlagKind.List, "Host names allowed in peer certificates.",
            static (tls, value) => tls with { AllowedHostNames = value.Words }),
        Peer("peer-skip-client-san-verification", FlagKind.Boolean,
            "Do not check a peer's address against its certificate.",
            static (tls, value) => tls with { SkipsAddressCheck = value.Boolean }),
        Flag.Served("cipher-suites", FlagKind.List, "",
            "Cipher suites for TLS 1.2, by their IANA names (empty: the platform's).",
            static (options, value) => options with { CipherSuites = value.Words }),
        Flag.Served("tls-min-version", FlagKind.Text, "TLS1.2",
            "Minimum TLS version: TLS1.2 or TLS1.3.",
            static (options, value) => options with { TlsMinVersion = value.Text }),
        Flag.Served("tls-max-version", FlagKind.Text, "",
            "Maximum TLS version: TLS1.2 or TLS1.3 (empty: the latest).",
            static (options, value) => options with { TlsMaxVersion = value.Text }),
        Flag.Served("self-signed-cert-validity", FlagKind.Unsigned, "1",
            "Validity of --auto-tls and --peer-auto-tls certificates, in years.",
            static (options, value) => options with { SelfSignedYears = value.Number }),
    ];

    private static Flag Client(
        string name, FlagKind kind, string help, Func<TransportSecurity, FlagValue, TransportSecurity> apply) =>
        Flag.Served(name, kind, DefaultOf(kind), help, (options, value) =>
            options with { ClientSecurity = apply(options.ClientSecurity, value) });

    private static Flag Peer(
        string name, FlagKind kind, string help, Func<TransportSecurity, FlagValue, TransportSecurity> apply) =>
        Flag.Served(name, kind, DefaultOf(kind), help, (options, value) =>
            options with { PeerSecurity = apply(options.PeerSecurity, value) });

    private static string DefaultOf(FlagKind kind) => kind == FlagKind.Boolean ? "false" : "";
}
