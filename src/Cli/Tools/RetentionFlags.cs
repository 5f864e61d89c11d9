using System.CommandLine;
using Keelson.ApiServer;

namespace Keelson.Cli.Tools;

/// <summary>How long an API server keeps events and history. The names are kube-apiserver's.</summary>
internal static class RetentionFlags
{
    private static readonly Option<string> EventTtl = RoleOptions.Duration(
        "--event-ttl", "1h0m0s", "How long events are kept after their last change; 0 for ever.");

    private static readonly Option<string> CompactionInterval = RoleOptions.Duration(
        "--etcd-compaction-interval", "5m0s", "How much of its history the store keeps; 0 leaves that to the store.");

    public static void AddTo(Command command) =>
        Array.ForEach<Option>([EventTtl, CompactionInterval], command.Options.Add);

    public static ApiServerOptions WithRetention(this ApiServerOptions options, ParseResult flags) => options with
    {
        EventLife = flags.ReadDuration(EventTtl),
        CompactionInterval = flags.ReadDuration(CompactionInterval),
    };
}
