using Keelson.Hosting.Local;

namespace Keelson.Machines.Status;

/// <summary>How the masters reach each node, by what they report of their tunnels.</summary>
internal sealed class NodeWays(IReadOnlyList<ClusterMachine> machines)
{
    private readonly ILookup<string, string> _masters = machines
        .SelectMany(static master => master.Report?.Tunnels ?? [], static (master, node) => (master.Name, Node: node))
        .ToLookup(static tunnel => tunnel.Node, static tunnel => tunnel.Name);

    private readonly int _reporting = machines.Count(static machine => machine.Report?.Tunnels is not null);

    /// <summary>The masters to which a node has a tunnel; null for a machine that is more than a node.</summary>
    public string[]? TunnelsOf(ClusterMachine machine) =>
        machine.Role == MachineRole.Node ? [.. _masters[machine.Name]] : null;

    /// <summary>"tunnel", "direct" or "unknown"; null for a machine that is more than a node.</summary>
    public string? WordOf(ClusterMachine machine) => TunnelsOf(machine) switch
    {
        null => null,
        [_, ..] => "tunnel",
        _ when machine.IsKubelet || machine.Report is not null => "direct",
        _ => "unknown",
    };

    /// <summary>Also names the masters that have a node's tunnel, if the others have to go through them.</summary>
    public string? Describe(ClusterMachine machine) =>
        TunnelsOf(machine) is [_, ..] some && some.Length < _reporting
            ? $"tunnel to {string.Join(',', some)}"
            : WordOf(machine);
}
