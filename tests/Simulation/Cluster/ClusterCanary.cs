namespace Keelson.Simulation.Cluster;

/// <summary>
/// Planted faults that the simulation of clusters must find. Each replaces a part around the production code.
/// </summary>
public enum ClusterCanary
{
    None = 0,

    /// <summary>Members answer linearizable reads without confirming the leader (Jepsen on etcd 0.4.1, 2014).</summary>
    ReadsWithoutAsking,

    /// <summary>Members acknowledge entries before they are durable.</summary>
    AcknowledgesBeforeDurable,

    /// <summary>Every member considers itself a cluster of one.</summary>
    DecidesAlone,

    /// <summary>Leases use the wall clock, which can jump.</summary>
    LeasesByWallClock,

    /// <summary>Members grant every vote.</summary>
    GrantsEveryVote,

    /// <summary>Members acknowledge entries that do not match their logs.</summary>
    AcknowledgesWhatItLacks,

    /// <summary>Leaders commit entries that were only sent.</summary>
    CommitsTooEarly,

    /// <summary>One member receives entries with a changed bit.</summary>
    ChangesEntries,

    /// <summary>Members restart with empty disks under their old ids and so forget their votes and entries.</summary>
    ForgetsItsDisk,

    /// <summary>Members go on with damage that they have found.</summary>
    KeepsItsDamage,

    /// <summary>Members do not look for damage in what nobody reads.</summary>
    NeverScrubs,

    /// <summary>A repair takes another member's state, and drops the entries that were acknowledged after it.</summary>
    RepairDropsTheLog,

    /// <summary>A repair begins a new log without the member's vote.</summary>
    RepairForgetsTheVote,

    /// <summary>A log without its newest segment passes for whole.</summary>
    OverlooksALostSegment,

    /// <summary>A leader never tells a successor to take over.</summary>
    NeverHandsOver,

    /// <summary>Leases age while the disk keeps renewals from being written.</summary>
    AgesLeasesInAStall,
}
