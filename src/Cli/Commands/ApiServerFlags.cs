using System.CommandLine;
using System.Net;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Commands;

/// <summary>Flags of <c>keelson apiserver</c>, named like kube-apiserver's where it has the same.</summary>
internal static class ApiServerFlags
{
    private const int ApiPort = 6443;

    private static readonly Option<int> Port =
        RoleOptions.Port<int>("--secure-port", "Its port there; 0 for a free one.");

    private static readonly Option<string> Directory = RoleOptions.Text(
        "--data-dir", "./data", "Where certificates and admin.kubeconfig are kept; objects are in the store.");

    private static readonly Option<string?> Tokens = RoleOptions.TokenFile();

    private static readonly Option<string> Level = RoleOptions.LogLevel();

    public static RemoteStoreFlags Store { get; } = new(RoleOptions.Text(
        "--etcd-servers",
        "http://127.0.0.1:2379",
        "The store's members (etcd or keelson store), with commas between."));

    public static void AddTo(Command command)
    {
        Store.AddTo(command);
        AccessFlags.AddTo(command);
        FlowFlags.AddTo(command);
        RetentionFlags.AddTo(command);
        AuditFlags.AddTo(command);
        EncryptionFlags.AddTo(command);
        Port.DefaultValueFactory = static _ => ApiPort;
        Option[] all =
        [
            ApiAddressFlags.Bound, Port, ApiAddressFlags.Advertised, Directory, Tokens,
            ServiceRangeFlags.Addresses, ServiceRangeFlags.NodePorts, Level, ApiAddressFlags.Names,
            ApiAddressFlags.InsecureNodes, AdmissionFlags.Disabled,
        ];
        Array.ForEach(all, command.Options.Add);
    }

    public static string ReadDirectory(ParseResult flags) => Path.GetFullPath(flags.GetRequiredValue(Directory));

    public static string ReadLevel(ParseResult flags) => flags.GetRequiredValue(Level);

    public static ApiServerOptions ReadOptions(ParseResult flags, CertificateFiles certificates) => new ApiServerOptions
    {
        Listen = new IPEndPoint(ApiAddressFlags.ReadBound(flags), flags.GetValue(Port)),
        AdvertisedAddress = ApiAddressFlags.ReadAdvertised(flags),
        Certificates = certificates,
        DataDirectory = ReadDirectory(flags),
        TokenFile = flags.GetValue(Tokens),
        Access = AccessFlags.Read(flags),
        Audit = AuditFlags.Read(flags),
        Encryption = EncryptionFlags.Read(flags),
        // The store is remote and has its own quota.
        HistoryBytesMax = 0,
        TaintsNewNodes = AdmissionFlags.TaintsNewNodes(flags),
    }.WithFlowControl(flags).WithServiceRanges(flags).WithTls(flags).WithRetention(flags);
}
