namespace Keelson.Simulation.OneNode;

/// <summary>Faults of a node.</summary>
internal enum NodeFault
{
    /// <summary>Power failure between two disk calls: any subset of unsynced changes is lost or torn.</summary>
    PowerLoss,

    /// <summary>SIGKILL: the page cache survives.</summary>
    Kill,

    /// <summary>SIGTERM.</summary>
    Stop,

    /// <summary>The process is paused (SIGSTOP); disk and clock continue.</summary>
    Pause,

    /// <summary>Power failure during a disk call.</summary>
    PowerCut,

    /// <summary>A disk call fails without effect.</summary>
    ErrorBefore,

    /// <summary>A disk call takes effect and then fails.</summary>
    ErrorAfter,

    /// <summary>The sync of a file fails; the disk continues to work.</summary>
    SyncFails,

    /// <summary>The disk is full, or nearly full, for a while.</summary>
    DiskFull,

    /// <summary>The wall clock is changed.</summary>
    WallJump,

    /// <summary>The clock runs faster or slower from now on.</summary>
    Drift,

    /// <summary>A bit of a stored file flips. In a cluster, a file may be truncated or deleted instead.</summary>
    Rot,

    /// <summary>The machine and its disk are lost.</summary>
    Loss,
}
