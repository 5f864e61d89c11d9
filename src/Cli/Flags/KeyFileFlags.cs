using System.Diagnostics.CodeAnalysis;
using System.Security.Authentication;
using Keelson.ApiServer;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Flags;

/// <summary>Certificates and keys that others have made for an API server, by the flags of kube-apiserver.</summary>
internal static class KeyFileFlags
{
    private const string Tls13 = "VersionTLS13";

    private static readonly Option<string?> Folder = Define.Folder(
        "--cert-dir", "Directory with apiserver.crt and apiserver.key, which are made if both are missing.");

    private static readonly FilePair Serving = new(
        "--tls-cert-file",
        "--tls-private-key-file",
        "Serving certificate; takes precedence over --cert-dir.",
        PathKind.FileOrNone);

    private static readonly FilePair NodeClient =
        new("--kubelet-client-certificate", "--kubelet-client-key", "Client certificate for calls to nodes.");

    private static readonly FilePair FrontProxy =
        new("--proxy-client-cert-file", "--proxy-client-key-file", "Client certificate for aggregated APIs.");

    private static readonly Option<string?> ClientCAs =
        Define.Flag<string?>("--client-ca-file", "CA bundle for verifying the certificates of users.")
            .AsPath(PathKind.FileOrNone);

    private static readonly Option<string?> NodeCAs =
        Define.File("--kubelet-certificate-authority", "CA bundle for verifying nodes.");

    private static readonly Option<string?> TokenKey =
        Define.File("--service-account-signing-key-file", "RSA or ECDSA key for signing tokens.");

    private static readonly Option<string?> OldestVersion =
        Define.Flag<string?>("--tls-min-version", "Oldest TLS version that clients may use.")
            .AcceptOnlyFromAmong("VersionTLS12", Tls13);

    private static readonly Option<string[]> Suites =
        Define.Flag<string[]>("--tls-cipher-suites", "Cipher suites for TLS 1.2, by Go's names.")
            .Checking(static name => CipherSuiteNames.Find(name) is null ? "Go's crypto/tls has no such suite" : null);

    public static string TokenKeyName => TokenKey.Name;

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Serving, Folder, OldestVersion, Suites);
        Serving.AddTo(command, HelpGroup.Serving);
        NodeClient.AddTo(command, HelpGroup.KubeletApi);
        FrontProxy.AddTo(command, HelpGroup.RequestHeaders);
        command.AddFlags(HelpGroup.KubeletApi, NodeCAs);
        command.AddFlags(HelpGroup.Access, ClientCAs);
        command.AddFlags(HelpGroup.ServiceAccounts, TokenKey);
    }

    public static KeyFileOptions Read(ParseResult flags) => new()
    {
        Serving = Serving.Read(flags) ?? (flags.GetValue(Folder) is { } folder
            ? (Path.Combine(folder, "apiserver.crt"), Path.Combine(folder, "apiserver.key"))
            : null),
        ClientCAs = flags.GetValue(ClientCAs) is { Length: > 0 } file ? file : null,
        TokenKey = flags.GetValue(TokenKey),
        NodeClient = NodeClient.Read(flags),
        NodeCAs = flags.GetValue(NodeCAs),
        FrontProxy = FrontProxy.Read(flags),
    };

    [SuppressMessage("Security", "CA5398", Justification = "The user chooses the versions.")]
    public static ApiServerOptions WithKeyFiles(this ApiServerOptions options, ParseResult flags) => options with
    {
        KeyFiles = Read(flags),
        TlsVersions = SslProtocols.Tls13 | (flags.GetValue(OldestVersion) == Tls13 ? default : SslProtocols.Tls12),
        CipherSuites = CipherSuiteNames.PolicyOf(flags.ReadList(Suites)),
    };

    private sealed class FilePair(string certificateFlag, string keyFlag, string description, PathKind? kind = null)
    {
        private readonly Option<string?> _certificate =
            Define.File(certificateFlag, description).AsPath(kind ?? PathKind.ExistingFile);

        private readonly Option<string?> _key =
            Define.File(keyFlag, $"Private key for {certificateFlag}.").AsPath(kind ?? PathKind.ExistingFile);

        public void AddTo(Command command, HelpGroup group)
        {
            command.AddFlags(group, _certificate, _key);
            command.AddCheck(flags =>
                flags.GetResult(_certificate).ReadList() is [] != flags.GetResult(_key).ReadList() is []
                    ? $"{_certificate.Name} and {_key.Name} go together: give both or neither"
                    : null);
        }

        public (string Certificate, string Key)? Read(ParseResult flags) =>
            flags.GetValue(_certificate) is { Length: > 0 } file ? (file, flags.GetValue(_key)!) : null;
    }
}
