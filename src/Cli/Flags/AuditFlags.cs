using Keelson.ApiServer.Audit;
using Keelson.EtcdServer.Logging;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.Flags;

/// <summary>The audit log of an API server, by the flags of kube-apiserver.</summary>
internal static class AuditFlags
{
    private static readonly Option<string?> Policy = Define.File(
        "--audit-policy-file", "Audit policy file (audit.k8s.io/v1).")
        .Shared(FlagSharing.ComparedFile);

    private static readonly Option<string?> LogPath = Define.Flag<string?>(
        "--audit-log-path", "Audit log file; - for standard output.")
        .AsPath(PathKind.Log)
        .Shared(FlagSharing.Optional);

    private static readonly Option<int> Megabytes = Number(
        "--audit-log-maxsize", 100, "Size in megabytes at which the log is rotated; 0 means 100.")
        .Shared(FlagSharing.Optional);

    private static readonly Option<int> Days =
        Number("--audit-log-maxage", 0, "Days to keep rotated logs; 0 for no limit.").Shared(FlagSharing.Optional);

    private static readonly Option<int> Backups = Number(
        "--audit-log-maxbackup", 0, "Number of rotated logs to keep; 0 for no limit.")
        .Shared(FlagSharing.Optional);

    private static readonly Option<bool> Compresses =
        Define.Flag<bool>("--audit-log-compress", "Compress rotated logs with gzip.").Shared(FlagSharing.Optional);

    private static readonly Option<string?> Webhook = Define.File(
        "--audit-webhook-config-file", "Kubeconfig of a webhook that receives audit events.")
        .Shared(FlagSharing.ComparedKubeconfig);

    private static readonly Option<string> BatchWait = Define.Duration(
        "--audit-webhook-batch-max-wait", "30s", "Maximum wait before a partial batch is sent.")
        .Shared(FlagSharing.Optional);

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Audit, Policy, LogPath, Megabytes, Days, Backups, Compresses, Webhook, BatchWait);
        // Here kube-apiserver would start and record nothing.
        command.AddCheck(static flags =>
            flags.GetValue(Policy) is null != (flags.GetValue(LogPath) ?? flags.GetValue(Webhook)) is null
                ? $"an audit log needs {Policy.Name}, and {LogPath.Name} or {Webhook.Name}"
                : null);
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
