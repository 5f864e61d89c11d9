using Keelson.ApiServer.Machines;
using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.NodeNames;

/// <summary>A machine with a node's disk.</summary>
/// <param name="Join">The join from which its disk descends. Copies share it.</param>
/// <param name="Hardware">Its machine ID and address. An exact copy shares that too.</param>
internal sealed record NameHost(int Number, int Join, string Hardware)
{
    public required NodeCertificate Certificate { get; set; }

    public string Name => Certificate.Node;

    public HostState State { get; set; }

    public NodeSystemInfo System { get; set; } = new();

    public bool IsOnline { get; set; } = true;

    /// <summary>
    /// No other machine of its name was on until it ran, and it has been connected ever since. Neither a restore nor
    /// a deletion has taken its Node.
    /// </summary>
    public bool IsFirst { get; set; }

    /// <summary>While it listens: the Lease's renewal that it has found, and when it stops listening.</summary>
    public (DateTimeOffset? Renewal, DateTimeOffset End)? Listening { get; set; }

    public string NodeUid { get; set; } = "";

    /// <summary>The range in which its pods have their addresses; empty for none.</summary>
    public string PodRange { get; set; } = "";

    public override string ToString() => $"{Name}#{Number}";
}

internal enum HostState
{
    Off,
    Starting,
    Running,
}
