namespace Keelson.Chaos.Masters.Checking;

/// <summary>What a control plane promises.</summary>
internal enum Guarantee
{
    /// <summary>All answers are those of one server that does one thing after the other.</summary>
    Linearizable,

    /// <summary>An object whose creation was acknowledged is there in the end.</summary>
    NothingLost,

    /// <summary>A watch brings every change after its version, once and in order.</summary>
    WatchesExact,

    /// <summary>No two containers of an ordinal of a StatefulSet run at once.</summary>
    OnePerOrdinal,

    /// <summary>No process ends by itself, and after the last fault everything becomes as it was asked for.</summary>
    Converges,
}
