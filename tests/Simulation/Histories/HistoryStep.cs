namespace Keelson.Simulation.Histories;

/// <summary>What operators do to a cluster, or let happen. A step that does not fit the cluster is skipped.</summary>
public enum HistoryStep
{
    Grow,

    /// <summary>A new machine knows one member, and has itself added, as masters do.</summary>
    Introduce,
    AddLearner,
    AddArbiter,
    Promote,
    Shrink,
    ChangeUrl,

    /// <summary>One member gets the current list or keeps its stale one, with either initial state.</summary>
    ChangeFlags,

    /// <summary>All stop, and start in any order.</summary>
    RestartAll,

    /// <summary>A member stays down during the next steps.</summary>
    Leave,

    /// <summary>Machines boot that were down, removed, or left out of a restore or a forced start.</summary>
    BringBack,
    EmptyDisk,

    /// <summary>A member loses its log, a part of its state, its identity or a note.</summary>
    LoseFiles,
    StartWithoutVolume,
    SetDiskBack,
    SetMostDisksBack,
    EmptyMostDisks,
    Restore,
    Force,

    /// <summary>The only founder is restored alone, and the old majority returns.</summary>
    RestoreFounder,

    /// <summary>Machines move between the cluster and a second one, and are removed only afterwards.</summary>
    Exchange,

    /// <summary>A backup is restored beside the working cluster.</summary>
    Drill,

    /// <summary>A new cluster reuses some of the machines, and the others boot with their old disks.</summary>
    Refound,
}
