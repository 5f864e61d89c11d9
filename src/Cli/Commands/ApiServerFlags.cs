using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Cli.Tools;
using Keelson.Etcd.Client;
using Keelson.Rpc.Certificates;

namespace Keelson.Cli.Commands;

/// <summary>Flags of <c>keelson apiserver</c>, named like kube-apiserver's where it has the same.</summary>
internal static class ApiServerFlags
{
    private const int ApiPort = 6443;

    private static readonly Option<string> Servers = RoleOptions.Text(
        "--etcd-servers", "http://127.0.0.1:2379", "The store's members (etcd or keelson store), with commas between.")
        .Accepting(StoreEndpoints.AreGood, StoreEndpoints.Expected);

    private static readonly Option<string?> StoreAuthority = new("--etcd-cafile")
    {
        Description = "PEM file with the authorities that may sign the store's certificates.",
    };

    private static readonly Option<string?> StoreCertificate = new("--etcd-certfile")
    {
        Description = "PEM file with the certificate that this server shows the store.",
    };

    private static readonly Option<string?> StoreKey = new("--etcd-keyfile")
    {
        Description = "PEM file with that certificate's key.",
    };

    private static readonly Option<int> Port =
        RoleOptions.Port<int>("--secure-port", "Its port there; 0 for a free one.");

    private static readonly Option<string> Directory = RoleOptions.Text(
        "--data-dir", "./data", "Where certificates and admin.kubeconfig are kept; objects are in the store.");

    private static readonly Option<string?> Tokens = RoleOptions.TokenFile();

    private static readonly Option<string> EventLife = RoleOptions.Duration(
        "--event-ttl", "1h0m0s", "How long events are kept after their last change; 0 for ever.");

    private static readonly Option<string> CompactionInterval = RoleOptions.Duration(
        "--etcd-compaction-interval", "5m0s", "How much of its history the store keeps; 0 leaves that to the store.");

    private static readonly Option<int> Reads = Limit("--max-requests-inflight", 400, "that only read");

    private static readonly Option<int> Writes = Limit("--max-mutating-requests-inflight", 200, "that write");

    private static readonly Option<string> Level = RoleOptions.LogLevel();

    public static void AddTo(Command command)
    {
        Port.DefaultValueFactory = static _ => ApiPort;
        Option[] all =
        [
            Servers, StoreAuthority, StoreCertificate, StoreKey, ApiAddressFlags.Bound, Port,
            ApiAddressFlags.Advertised, Directory, Tokens, EventLife, CompactionInterval, Reads, Writes,
            ServiceRangeFlags.Addresses, ServiceRangeFlags.NodePorts, Level,
        ];
        Array.ForEach(all, command.Options.Add);
        command.Validators.Add(static result =>
        {
            if (FindTlsFault(result) is { } fault)
            {
                result.AddError(fault);
            }
        });
    }

    public static string ReadServers(ParseResult flags) => flags.GetRequiredValue(Servers);

    public static string ReadDirectory(ParseResult flags) => Path.GetFullPath(flags.GetRequiredValue(Directory));

    public static string ReadLevel(ParseResult flags) => flags.GetRequiredValue(Level);

    /// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
    public static EtcdChannelOptions ReadStore(ParseResult flags) => new()
    {
        Endpoints = [.. StoreEndpoints.Read(ReadServers(flags)).OfType<Uri>()],
        TlsPerConnection = ClientTls.Follow(
            flags.GetValue(StoreAuthority), flags.GetValue(StoreCertificate), flags.GetValue(StoreKey)),
    };

    public static ApiServerOptions ReadOptions(ParseResult flags, CertificateFiles certificates) => new ApiServerOptions
    {
        Listen = new IPEndPoint(ApiAddressFlags.ReadBound(flags), flags.GetValue(Port)),
        AdvertisedAddress = ApiAddressFlags.ReadAdvertised(flags),
        Certificates = certificates,
        DataDirectory = ReadDirectory(flags),
        TokenFile = flags.GetValue(Tokens),
        EventLife = flags.ReadDuration(EventLife),
        CompactionInterval = flags.ReadDuration(CompactionInterval),
        // The store is remote and has its own quota.
        HistoryBytesMax = 0,
        ReadsInFlightMax = flags.GetValue(Reads),
        WritesInFlightMax = flags.GetValue(Writes),
    }.WithServiceRanges(flags);

    /// <summary>Certificates without TLS have no effect, so the combination is refused.</summary>
    private static string? FindTlsFault(CommandResult flags)
    {
        bool hasCertificate = flags.GetValue(StoreCertificate) is not null;
        if (!hasCertificate && flags.GetValue(StoreKey) is not null)
        {
            return "--etcd-keyfile is the key of a certificate: name that too, with --etcd-certfile";
        }

        Uri? plain = StoreEndpoints.Read(flags.GetValue(Servers) ?? "").FirstOrDefault(uri => uri?.Scheme != "https");
        return plain is null || (!hasCertificate && flags.GetValue(StoreAuthority) is null) ? null
            : $"--etcd-cafile and --etcd-certfile are for https:// addresses, and --etcd-servers has {plain}";
    }

    private static Option<int> Limit(string name, int initial, string which) =>
        new Option<int>(name)
        {
            Description = $"How many requests {which} are worked on at a time; more are told to try again.",
            DefaultValueFactory = _ => initial,
        }.Between(1, int.MaxValue, "a number from 1 on");
}
