namespace Keelson.StoreServer.Options;

/// <summary>Encryption, and who may connect.</summary>
internal static class TlsFlags
{
    public static readonly Flag[] All =
    [
        Client("cert-file", FlagKind.Text, "Certificate for https:// client URLs; read again when it changes.",
            static (tls, value) => tls with { CertificateFile = value.Text }),
        Client("key-file", FlagKind.Text, "Key of the certificate.",
            static (tls, value) => tls with { KeyFile = value.Text }),
        Client("client-cert-auth", FlagKind.Boolean, "Clients must show a certificate.",
            static (tls, value) => tls with { RequiresClientCertificate = value.Boolean }),
        Client("trusted-ca-file", FlagKind.Text, "Who signs clients' certificates, which are then required.",
            static (tls, value) => tls with { TrustedAuthorityFile = value.Text }),
        Client("auto-tls", FlagKind.Boolean, "Without a certificate, make one that nobody signed.",
            static (tls, value) => tls with { IsAutomatic = value.Boolean }),
        Client("client-cert-file", FlagKind.Text, "Certificate of etcd's gateway; only checked here.",
            static (tls, value) => tls with { ClientCertificateFile = value.Text }),
        Client("client-key-file", FlagKind.Text, "Key of that certificate.",
            static (tls, value) => tls with { ClientKeyFile = value.Text }),
        Client("client-crl-file", FlagKind.Text, "Revocation list (CRL) for clients' certificates.",
            static (tls, value) => tls with { RevocationListFile = value.Text }),
        Client("client-cert-allowed-hostname", FlagKind.List,
            "Host names, one of which clients' certificates must have.",
            static (tls, value) => tls with { AllowedHostNames = value.Words }),
        Peer("peer-cert-file", FlagKind.Text, "Certificate of this member for the others; read again when it changes.",
            static (tls, value) => tls with { CertificateFile = value.Text }),
        Peer("peer-key-file", FlagKind.Text, "Key of the peer certificate.",
            static (tls, value) => tls with { KeyFile = value.Text }),
        Peer("peer-client-cert-auth", FlagKind.Boolean, "Members that connect must show a certificate.",
            static (tls, value) => tls with { RequiresClientCertificate = value.Boolean }),
        Peer("peer-trusted-ca-file", FlagKind.Text, "Who signs members' certificates, which are then required.",
            static (tls, value) => tls with { TrustedAuthorityFile = value.Text }),
        Peer("peer-auto-tls", FlagKind.Boolean, "Without a peer certificate, make one; members then trust any.",
            static (tls, value) => tls with { IsAutomatic = value.Boolean }),
        Peer("peer-client-cert-file", FlagKind.Text, "Certificate for connecting to others, if not the same.",
            static (tls, value) => tls with { ClientCertificateFile = value.Text }),
        Peer("peer-client-key-file", FlagKind.Text, "Key of that certificate.",
            static (tls, value) => tls with { ClientKeyFile = value.Text }),
        Peer("peer-crl-file", FlagKind.Text, "Revocation list (CRL) for members' certificates.",
            static (tls, value) => tls with { RevocationListFile = value.Text }),
        Peer("peer-cert-allowed-cn", FlagKind.List, "Common names, one of which members' certificates must have.",
            static (tls, value) => tls with { AllowedCommonNames = value.Words }),
        Peer("peer-cert-allowed-hostname", FlagKind.List, "Host names, one of which members' certificates must have.",
            static (tls, value) => tls with { AllowedHostNames = value.Words }),
        Peer("peer-skip-client-san-verification", FlagKind.Boolean,
            "Members may connect from addresses that their certificates do not name.",
            static (tls, value) => tls with { SkipsAddressCheck = value.Boolean }),
        Flag.Served("cipher-suites", FlagKind.List, "",
            "Cipher suites for TLS 1.2, by their IANA names (empty: the platform's).",
            static (options, value) => options with { CipherSuites = value.Words }),
        Flag.Served("tls-min-version", FlagKind.Text, "TLS1.2",
            "Oldest TLS version: TLS1.2 or TLS1.3.",
            static (options, value) => options with { TlsMinVersion = value.Text }),
        Flag.Served("tls-max-version", FlagKind.Text, "",
            "Newest TLS version: TLS1.2 or TLS1.3 (empty: the newest).",
            static (options, value) => options with { TlsMaxVersion = value.Text }),
        Flag.Served("self-signed-cert-validity", FlagKind.Unsigned, "1",
            "Years that certificates of --auto-tls and --peer-auto-tls last.",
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
