using System.Net;

namespace Keelson.Bench.Load.Servers;

/// <summary>A server whose flags name files relative to its folder, which is its working directory.</summary>
internal sealed record FlagPlan(IPEndPoint Client, IReadOnlyList<string> Flags) : IServerPlan
{
    public string? ReadyLine { get; init; }

    public IEnumerable<string> Arguments(string folder) => Flags;
}
