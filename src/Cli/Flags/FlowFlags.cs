using Keelson.ApiServer;

namespace Keelson.Cli.Flags;

/// <summary>The API server's limits on concurrent requests, under kube-apiserver's names.</summary>
internal static class FlowFlags
{
    private static readonly Option<int> Reads =
        Limit("--max-requests-inflight", 400, "read-only").Shared(FlagSharing.Optional);

    private static readonly Option<int> Writes =
        Limit("--max-mutating-requests-inflight", 200, "mutating").Shared(FlagSharing.Optional);

    private static readonly Option<bool> IsFair = Define.Flag<bool>(
        "--enable-priority-and-fairness",
        "Queue requests by priority level. If false, requests over the in-flight limits are rejected.")
        .WithDefault(true)
        .Shared(FlagSharing.Optional);

    public static void AddTo(Command command) => command.AddFlags(HelpGroup.Api, Reads, Writes, IsFair);

    public static ApiServerOptions WithFlowControl(this ApiServerOptions options, ParseResult flags) => options with
    {
        ReadsInFlightMax = flags.GetValue(Reads),
        WritesInFlightMax = flags.GetValue(Writes),
        HasFlowControl = flags.GetValue(IsFair),
    };

    private static Option<int> Limit(string name, int initial, string which) => Define.Flag<int>(
        name, $"Maximum number of concurrent {which} requests.")
        .WithDefault(initial)
        .Between(1, int.MaxValue, "a number of at least 1");
}
