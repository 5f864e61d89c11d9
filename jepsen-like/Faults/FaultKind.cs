namespace Keelson.Chaos.Faults;

/// <summary>What happens to members.</summary>
internal enum FaultKind
{
    /// <summary>They end at once, and start again later.</summary>
    Kill,

    /// <summary>They stand still. Their connections stay, and so does what they believe of the cluster.</summary>
    Pause,

    /// <summary>They and the others cannot reach each other. Clients reach all.</summary>
    Isolate,

    /// <summary>They hear the others, which do not hear them.</summary>
    Mute,

    /// <summary>
    /// For nodes: agent, runtime and containers end at once, and nobody is told. Only what is on the disk comes back.
    /// </summary>
    PowerLoss,
}
