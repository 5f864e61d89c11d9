namespace Keelson.Chaos.Masters.Checking;

/// <summary>What a control plane guarantees.</summary>
internal enum Guarantee
{
    /// <summary>All responses are consistent with one server that executes calls one at a time.</summary>
    Linearizable,

    /// <summary>An object whose creation was acknowledged is there in the end.</summary>
    NothingLost,

    /// <summary>A watch delivers every change after its version, once and in order.</summary>
    WatchesExact,

    /// <summary>No two containers of an ordinal of a StatefulSet run at once.</summary>
    OnePerOrdinal,

    /// <summary>No process exits on its own, and a minute after each fault the cluster is healthy.</summary>
    Converges,
}
