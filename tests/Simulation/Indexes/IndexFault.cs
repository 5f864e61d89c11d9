namespace Keelson.Simulation.Indexes;

/// <summary>
/// Planted faults of the collections, which the simulation must find. Each alters the traffic of the real code.
/// </summary>
public enum IndexFault
{
    None,

    /// <summary>A check misses the changes of the first revision after the last check.</summary>
    CheckBeginsLate,

    /// <summary>A check does not examine items that were deleted.</summary>
    DeletionsNotChecked,

    /// <summary>A program trusts its last check although the store was restored since.</summary>
    MemoryOutlivesRestore,

    /// <summary>The mark and a build's record name the store's newest revision, not the checked one.</summary>
    MarkRunsAhead,

    /// <summary>A repair is written although its item has changed again.</summary>
    RepairUnconditional,

    /// <summary>Entries do not get the lease of their item.</summary>
    EntriesWithoutLease,

    /// <summary>A write does not notice that entries were put into a range that it relies on.</summary>
    RangesNotGuarded,

    /// <summary>A write does not notice those of a program that has another index instead of its own.</summary>
    SiblingsNotGuarded,
}
