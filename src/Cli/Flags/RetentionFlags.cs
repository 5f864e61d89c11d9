using System.CommandLine;
using Keelson.ApiServer;
using Keelson.Cli.Help;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>How long an API server keeps events and history. The names are kube-apiserver's.</summary>
internal static class RetentionFlags
{
    private static readonly Option<string> EventTtl = Define.Duration(
        "--event-ttl", "1h0m0s", "How long to keep events; 0 for no limit.")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> CompactionInterval = Define.Duration(
        "--etcd-compaction-interval", "5m0s", "Interval between compactions; 0 leaves them to the store.")
        .Shared(FlagSharing.Masters);

    public static void AddTo(Command command) => command.AddFlags(HelpGroup.Store, EventTtl, CompactionInterval);

    public static ApiServerOptions WithRetention(this ApiServerOptions options, ParseResult flags) => options with
    {
        EventLife = flags.ReadDuration(EventTtl),
        CompactionInterval = flags.ReadDuration(CompactionInterval),
    };
}
