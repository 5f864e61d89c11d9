namespace Keelson.Chaos.Faults;

/// <summary>What happens to members.</summary>
internal enum FaultKind
{
    /// <summary>They are killed, and restarted later.</summary>
    Kill,

    /// <summary>They are suspended. Their connections stay open, and their view of the cluster goes stale.</summary>
    Pause,

    /// <summary>They and the others cannot reach each other. Clients reach all.</summary>
    Isolate,

    /// <summary>They receive messages from the others, but their own are dropped.</summary>
    Mute,

    /// <summary>
    /// For nodes: agent, runtime and containers die at once, without notice to peers. Only the disk survives.
    /// </summary>
    PowerLoss,
}
