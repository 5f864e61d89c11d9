using System.CommandLine;
using Keelson.ApiServer.Audit;
using Keelson.Hosting.Flags;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.Flags;

/// <summary>The audit log of an API server, by the flags of kube-apiserver.</summary>
internal static class AuditFlags
{
    private static readonly Option<string?> Policy = Define.Flag<string?>(
        "--audit-policy-file", "Which requests are recorded, and how much of each: a Policy of audit.k8s.io/v1.")
        .Shared(FlagSharing.ComparedFile);

    private static readonly Option<string?> LogPath = Define.Flag<string?>(
        "--audit-log-path", "The file that gets a line for each audit event; - for standard output.")
        .Shared(FlagSharing.OptionalLog);

    private static readonly Option<int> Megabytes = Number(
        "--audit-log-maxsize", 100, "At so many megabytes a new file begins; 0 stands for 100.")
        .Shared(FlagSharing.Optional);

    private static readonly Option<int> Days = Number(
        "--audit-log-maxage", 0, "How many days former files are kept; 0 for ever.")
        .Shared(FlagSharing.Optional);

    private static readonly Option<int> Backups =
        Number("--audit-log-maxbackup", 0, "How many former files are kept; 0 for all.").Shared(FlagSharing.Optional);

    private static readonly Option<bool> Compresses = Define.Flag<bool>(
        "--audit-log-compress", "Former files are compressed with gzip.")
        .Shared(FlagSharing.Optional);

    private static readonly Option<string?> Webhook = Define.Flag<string?>(
        "--audit-webhook-config-file", "A kubeconfig that names a collector, which gets audit events in batches.")
        .Shared(FlagSharing.ComparedKubeconfig);

    private static readonly Option<string> BatchWait = Define.Duration(
        "--audit-webhook-batch-max-wait", "30s", "How long an event waits for others of its batch.")
        .Shared(FlagSharing.Optional);

    public static void AddTo(Command command)
    {
        Array.ForEach<Option>(
            [Policy, LogPath, Megabytes, Days, Backups, Compresses, Webhook, BatchWait], command.Options.Add);
        command.Validators.Add(static flags =>
        {
            // Here kube-apiserver would start and record nothing.
            if (flags.GetValue(Policy) is null != (flags.GetValue(LogPath) ?? flags.GetValue(Webhook)) is null)
            {
                flags.AddError($"an audit log needs {Policy.Name}, and {LogPath.Name} or {Webhook.Name}");
            }
        });
    }

    /// <summary>Null for no audit log. Its file stays open as long as the process.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static AuditOptions? Read(ParseResult flags) => flags.GetValue(Policy) is not { } policy ? null : new(policy)
    {
        Log = flags.GetValue(LogPath) is { } path ? Open(path, flags) : null,
        Collector = flags.GetValue(Webhook) is { } kubeconfig ? WebhookKubeconfig.Read(kubeconfig) : null,
        BatchWaitMax = flags.ReadDuration(BatchWait),
    };

    private static Action<byte[]> Open(string path, ParseResult flags)
    {
        if (path == "-")
        {
            Stream output = Console.OpenStandardOutput();
            return line => output.Write(line);
        }

        var rotation = new LogRotation(
            flags.GetValue(Megabytes) is > 0 and var size ? size : 100,
            flags.GetValue(Days),
            flags.GetValue(Backups),
            HasLocalTime: false,
            flags.GetValue(Compresses));
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        var file = new LogFile(path, rotation, TimeProvider.System, isPrivate: true);
        return line => file.Write(line);
    }

    private static Option<int> Number(string name, int initial, string description) =>
        Define.Flag<int>(name, description).WithDefault(initial).Between(0, 1_000_000, "a number from 0 to 1000000");
}
