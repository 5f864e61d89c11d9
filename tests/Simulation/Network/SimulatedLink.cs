using Keelson.Base.Identity;

namespace Keelson.Simulation.Network;

/// <summary>A link from one member to another.</summary>
internal sealed class SimulatedLink(MemberId from, MemberId to)
{
    public MemberId From { get; } = from;

    public MemberId To { get; } = to;

    public string Name { get; } = $"{from}>{to}";

    /// <summary>The number of faults that cut the link.</summary>
    public int Cuts { get; set; }

    /// <summary>Messages arrive no earlier than this; none are lost.</summary>
    public long CloggedUntil { get; set; } = -1;

    /// <summary>Messages of earlier connections never arrive.</summary>
    public long Connection { get; set; }

    /// <summary>Arrival time of the last message; later ones must not overtake it.</summary>
    public long LastArrival { get; set; }

    /// <summary>The link is busy until then with earlier messages.</summary>
    public long SendingUntil { get; set; }

    public int InFlight { get; set; }

    /// <summary>Messages that arrived while the link was cut, oldest first.</summary>
    public Queue<byte[]> Held { get; } = new();
}
