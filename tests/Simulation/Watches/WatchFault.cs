namespace Keelson.Simulation.Watches;

/// <summary>
/// Planted faults of the watch cache, which the simulation must find. Each alters the traffic around the real server.
/// </summary>
public enum WatchFault
{
    None,

    /// <summary>The index by name takes a key for a prefix, so a watch of p1 also gets p10.</summary>
    NameTakenAsPrefix,

    /// <summary>A watch that is indexed by its node loses its namespace.</summary>
    NamespaceIgnored,

    /// <summary>Only a pod's new node is told of a change.</summary>
    FormerNodeNotTold,

    /// <summary>A watch that nothing concerned stays at its last event, and reads the history from there.</summary>
    QuietWatchFallsBehind,

    /// <summary>A watch takes the store's revision for its own, before the watch cache has the events.</summary>
    QuietWatchRunsAhead,

    /// <summary>A pass over the history begins one revision late.</summary>
    CatchUpBeginsLate,

    /// <summary>Each node reads the history alone.</summary>
    CatchUpNotShared,

    /// <summary>All watches of a change get the frame of the first, whatever the type of their event.</summary>
    FrameSharedAcrossTypes,

    /// <summary>The history that a new server puts before its log ends one revision early.</summary>
    BackfillLeavesGap,

    /// <summary>Of the many watchers of a scope, only the first slice is woken.</summary>
    SweepStopsEarly,

    /// <summary>Watches of redacted pods also get the changes that they cannot see.</summary>
    ViewNotCompared,

    /// <summary>A watch gets its first bookmark, and no other.</summary>
    BookmarksStop,

    /// <summary>The watches of a connection get their bookmarks at different times.</summary>
    BookmarksApart,
}
