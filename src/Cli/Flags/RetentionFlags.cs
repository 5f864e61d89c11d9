using System.CommandLine;
using Keelson.ApiServer;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>How long an API server keeps events and history. The names are kube-apiserver's.</summary>
internal static class RetentionFlags
{
    private static readonly Option<string> EventTtl = Define.Duration(
        "--event-ttl", "1h0m0s", "How long events are kept after their last change; 0 for ever.")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> CompactionInterval = Define.Duration(
        "--etcd-compaction-interval", "5m0s", "How much of its history the store keeps; 0 leaves that to the store.")
        .Shared(FlagSharing.Masters);

    public static void AddTo(Command command) =>
        Array.ForEach<Option>([EventTtl, CompactionInterval], command.Options.Add);

    public static ApiServerOptions WithRetention(this ApiServerOptions options, ParseResult flags) => options with
    {
        EventLife = flags.ReadDuration(EventTtl),
        CompactionInterval = flags.ReadDuration(CompactionInterval),
    };
}
