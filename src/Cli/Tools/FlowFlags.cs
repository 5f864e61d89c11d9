using System.CommandLine;
using Keelson.ApiServer;

namespace Keelson.Cli.Tools;

/// <summary>The API server's limits on concurrent requests, under kube-apiserver's names.</summary>
internal static class FlowFlags
{
    private static readonly Option<int> Reads = Limit("--max-requests-inflight", 400, "that only read");

    private static readonly Option<int> Writes = Limit("--max-mutating-requests-inflight", 200, "that write");

    private static readonly Option<bool> IsFair = new("--enable-priority-and-fairness")
    {
        Description = "Priority levels share both limits, and requests wait in turn; with =false they are refused.",
        DefaultValueFactory = static _ => true,
    };

    public static void AddTo(Command command) => Array.ForEach<Option>([Reads, Writes, IsFair], command.Options.Add);

    public static ApiServerOptions WithFlowControl(this ApiServerOptions options, ParseResult flags) => options with
    {
        ReadsInFlightMax = flags.GetValue(Reads),
        WritesInFlightMax = flags.GetValue(Writes),
        HasFlowControl = flags.GetValue(IsFair),
    };

    private static Option<int> Limit(string name, int initial, string which) =>
        new Option<int>(name)
        {
            Description = $"How many requests {which} are worked on at a time.",
            DefaultValueFactory = _ => initial,
        }.Between(1, int.MaxValue, "a number from 1 on");
}
