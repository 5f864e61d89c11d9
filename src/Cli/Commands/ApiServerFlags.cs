using System.Net;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Objects;

namespace Keelson.Cli.Commands;

/// <summary>Flags of <c>keelson apiserver</c>, named like kube-apiserver's where it has the same.</summary>
internal static class ApiServerFlags
{
    private static readonly Option<int> Port = Define.Port<int>(
        "--secure-port", "HTTPS port of the API server; 0 picks a free port.")
        .WithDefault(ClusterSettings.DefaultApiPort);

    private static readonly Option<string> Directory =
        Define.Text("--data-dir", "./data", "Directory for certificates and admin.kubeconfig.").AsPath(PathKind.Folder);

    private static readonly Option<string> Level = Define.LogLevel();

    private static readonly Option<bool> BootstrapTokens = Define.Flag<bool>(
        "--enable-bootstrap-token-auth", "Accept the bootstrap tokens in kube-system.")
        .WithDefault(true);

    private static readonly Option<string> Timeout = Define.Text(
        "--request-timeout", "1m0s", "Timeout of requests, except watches and streams.")
        .AcceptingDuration(static time => time.TotalHours is > 0 and <= 24, "a duration of at most 24h, such as 90s");

    private static readonly string[] AddressTypeNames =
        ["Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP"];

    private static readonly Option<string[]> AddressTypes = Define.Flag<string[]>(
        "--kubelet-preferred-address-types", "Types of addresses by which nodes are called, in order of preference.")
        .WithDefault(["InternalIP"])
        .Checking(static type =>
            AddressTypeNames.Contains(type) ? null : $"expected one of {string.Join(", ", AddressTypeNames)}");

    public static RemoteStoreFlags Store { get; } = new(Define.Text(
        "--etcd-servers",
        "http://127.0.0.1:2379",
        "Comma-separated URLs of the etcd or Keelson store."));

    public static void AddTo(Command command)
    {
        Store.AddTo(command, HelpGroup.Common);
        command.AddFlags(HelpGroup.Common, Port, Directory, Level);
        ApiFlags.AddTo(command);
        KeyFileFlags.AddTo(command);
        FeatureGateFlags.AddTo(command);
        ComponentFlags.AddTo(command, HelpGroup.Controllers);
        command.AddFlags(HelpGroup.Access, BootstrapTokens);
        command.AddFlags(HelpGroup.Api, Timeout);
        command.AddFlags(HelpGroup.KubeletApi, AddressTypes);
    }

    public static string ReadDirectory(ParseResult flags) => Path.GetFullPath(flags.GetRequiredValue(Directory));

    public static string ReadLevel(ParseResult flags) => flags.GetRequiredValue(Level);

    /// <summary>Null for a server that is given its certificate and no data directory: it makes no keys.</summary>
    /// <exception cref="FormatException">Such a server lacks the key for tokens.</exception>
    public static CertificateFiles? OpenCertificates(ParseResult flags)
    {
        KeyFileOptions given = KeyFileFlags.Read(flags);
        if (given.Serving is null || flags.CommandResult.FindGiven(Directory) is not null)
        {
            UnsetClock.PrepareCAs(ReadDirectory(flags), TimeProvider.System.GetUtcNow());
            return new CertificateFiles(ReadDirectory(flags), TimeProvider.System);
        }

        return given.TokenKey is not null
            ? null
            : throw new FormatException(
                $"there is no key for tokens: give {KeyFileFlags.TokenKeyName}, or {Directory.Name} to have one made");
    }

    /// <param name="components">What else runs in the process; null for nothing.</param>
    public static ApiServerOptions ReadOptions(
        ParseResult flags, CertificateFiles? certificates, ControlPlaneOptions? components)
    {
        ApiServerOptions options = new ApiServerOptions
        {
            Listen = new IPEndPoint(ApiAddressFlags.ReadBound(flags), flags.GetValue(Port)),
            AdvertisedAddress = ApiAddressFlags.ReadAdvertised(flags),
            Certificates = certificates,
            DataDirectory = ReadDirectory(flags),
            // The store is remote and has its own quota.
            HistoryBytesMax = 0,
            TaintsNewNodes = true,
            // Users who bring their own keys leave this check to kube-controller-manager, if they run it.
            ChecksPolicyTypes = certificates is not null || components is { HasScheduler: true },
            RequestTimeout = flags.ReadDuration(Timeout),
            ServesBetaDevices = FeatureGateFlags.WantsBetaDevices(flags),
            NodeAddressTypes = flags.ReadList(AddressTypes),
        }.WithFlags(flags).WithKeyFiles(flags);
        FeatureGateFlags.Check(flags, options.EmulatedVersion ?? KubernetesVersion.Newest);
        IReadOnlyList<string> modes = options.Access.AuthorizationModes;
        // envtest asks for RBAC alone, which grants nodes nothing.
        bool lacksNode = components is { SimulatedNodes: > 0 } && modes.Count > 0 && !modes.Contains("Node");
        return options with
        {
            Access = options.Access with
            {
                AllowsBootstrapTokens = flags.GetValue(BootstrapTokens),
                AuthorizationModes = lacksNode ? ["Node", .. modes] : modes,
            },
        };
    }
}
