namespace Keelson.Chaos.Masters.Machines;

/// <summary>The machines of a <see cref="Testbed"/>.</summary>
/// <param name="Program">The keelson executable and the arguments that come before its command.</param>
/// <param name="Nodes">How many there are besides the masters.</param>
internal sealed record TestbedOptions(IReadOnlyList<string> Program, int Nodes)
{
    /// <summary>How many masters, counted from the last, run containers too.</summary>
    public int MasterNodes { get; init; }

    /// <summary>Whether each machine has a <see cref="Servers.MachineDisk"/>.</summary>
    public bool HasDisks { get; init; }

    /// <summary>Whether an arbiter takes the place of the third master.</summary>
    public bool HasArbiter { get; init; }

    /// <summary>Whether each node is in a <see cref="Home"/> of its own.</summary>
    public bool HasHomes { get; init; }

    /// <summary>For how many more nodes the network has room.</summary>
    public int LateNodes { get; init; }

    /// <summary>Further flags of the cluster.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];
}
