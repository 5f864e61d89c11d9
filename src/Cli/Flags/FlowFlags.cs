using System.CommandLine;
using Keelson.ApiServer;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>The API server's limits on concurrent requests, under kube-apiserver's names.</summary>
internal static class FlowFlags
{
    private static readonly Option<int> Reads =
        Limit("--max-requests-inflight", 400, "that only read").Shared(FlagSharing.Optional);

    private static readonly Option<int> Writes =
        Limit("--max-mutating-requests-inflight", 200, "that write").Shared(FlagSharing.Optional);

    private static readonly Option<bool> IsFair = Define.Flag<bool>(
        "--enable-priority-and-fairness",
        "Priority levels share both limits, and requests wait in turn; with =false they are refused.")
        .WithDefault(true)
        .Shared(FlagSharing.Optional);

    public static void AddTo(Command command) => Array.ForEach<Option>([Reads, Writes, IsFair], command.Options.Add);

    public static ApiServerOptions WithFlowControl(this ApiServerOptions options, ParseResult flags) => options with
    {
        ReadsInFlightMax = flags.GetValue(Reads),
        WritesInFlightMax = flags.GetValue(Writes),
        HasFlowControl = flags.GetValue(IsFair),
    };

    private static Option<int> Limit(string name, int initial, string which) => Define.Flag<int>(
        name, $"How many requests {which} are worked on at a time.")
        .WithDefault(initial)
        .Between(1, int.MaxValue, "a number from 1 on");
}
