using System.CommandLine;
using System.Net;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;

namespace Keelson.Cli.Commands;

/// <summary>Flags of <c>keelson apiserver</c>, named like kube-apiserver's where it has the same.</summary>
internal static class ApiServerFlags
{
    private static readonly Option<int> Port = Define.Port<int>(
        "--secure-port", "HTTPS port of the API server; 0 picks a free port.")
        .WithDefault(ApiFlags.DefaultPort);

    private static readonly Option<string> Directory =
        Define.Text("--data-dir", "./data", "Directory for certificates and admin.kubeconfig.");

    private static readonly Option<string> Level = Define.LogLevel();

    public static RemoteStoreFlags Store { get; } = new(Define.Text(
        "--etcd-servers",
        "http://127.0.0.1:2379",
        "Comma-separated URLs of the etcd or Keelson store."));

    public static void AddTo(Command command)
    {
        Store.AddTo(command, HelpGroup.Common);
        command.AddFlags(HelpGroup.Common, Port, Directory, Level);
        ApiFlags.AddTo(command);
    }

    public static string ReadDirectory(ParseResult flags) => Path.GetFullPath(flags.GetRequiredValue(Directory));

    public static string ReadLevel(ParseResult flags) => flags.GetRequiredValue(Level);

    public static ApiServerOptions ReadOptions(ParseResult flags, CertificateFiles certificates) => new ApiServerOptions
    {
        Listen = new IPEndPoint(ApiAddressFlags.ReadBound(flags), flags.GetValue(Port)),
        AdvertisedAddress = ApiAddressFlags.ReadAdvertised(flags),
        Certificates = certificates,
        DataDirectory = ReadDirectory(flags),
        // The store is remote and has its own quota.
        HistoryBytesMax = 0,
        TaintsNewNodes = true,
    }.WithFlags(flags);
}
