namespace Keelson.Chaos.Histories;

/// <summary>How a step differs from its plainest form.</summary>
[Flags]
internal enum Variants
{
    None = 0,

    /// <summary>The machine starts while the others are paused, or seconds before they start.</summary>
    Late = 1 << 0,

    /// <summary>The machine starts while the others are down.</summary>
    First = 1 << 1,
    Learner = 1 << 2,
    Arbiter = 1 << 3,

    /// <summary>The machine is down while it is removed, so it does not learn of that.</summary>
    Down = 1 << 4,

    /// <summary>The value of --initial-cluster-state, instead of "new".</summary>
    Existing = 1 << 5,

    /// <summary>--initial-cluster is brought up to date.</summary>
    Current = 1 << 6,

    /// <summary>The step hits a bare majority of the voters, instead of one or all.</summary>
    Majority = 1 << 7,

    /// <summary>The disk is set back, and then forms a majority with members that were down meanwhile.</summary>
    Unseen = 1 << 8,

    /// <summary>The start without the volume is cut short.</summary>
    Brief = 1 << 9,

    /// <summary>The restore or the second cluster has a new token. After a restore, the units do not get it.</summary>
    Token = 1 << 10,

    /// <summary>The restored cluster has one member.</summary>
    Alone = 1 << 11,

    /// <summary>All members were restored from the same backup just before.</summary>
    Twice = 1 << 12,

    /// <summary>The second cluster was restored from the first one's backup.</summary>
    Copy = 1 << 13,

    /// <summary>A cluster is down for some seconds while the other has one of its addresses.</summary>
    Outage = 1 << 14,
}
