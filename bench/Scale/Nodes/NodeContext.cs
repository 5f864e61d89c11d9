using Keelson.Bench.Scale.Clients;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>What the parts of one node share.</summary>
internal sealed record NodeContext(int Number, NodeProfile Profile, ApiSession Session, RunScope Scope, PodLedger Pods)
{
    public string Name { get; } = NameOf(Number);

    /// <summary>On loopback, so that no server has a reason to reach beyond this machine.</summary>
    public string Address => $"127.18.{Number / 256}.{Number % 256}";

    public CancellationToken Stop => Scope.Stop;

    public static string NameOf(int number) => $"node-{number}";
}
