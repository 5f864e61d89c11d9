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

    /// <summary>One member and one follower cannot reach each other, but both reach the rest.</summary>
    CutLink,

    /// <summary>The time of day of one member jumps, and later jumps back.</summary>
    ClockJump,

    /// <summary>One member is removed from the cluster, and joins again without its data.</summary>
    Replace,

    /// <summary>
    /// Members of a store die, and lose what they have not synced.
    /// For nodes: agent, runtime and containers die at once, without notice to peers. Only the disk survives.
    /// </summary>
    PowerLoss,

    /// <summary>Another program fills the disks of machines, up to the last byte or nearly.</summary>
    FullDisk,

    /// <summary>Objects are created until the store's quota refuses them.</summary>
    FullQuota,

    /// <summary>Machines get other IP addresses, while they run or at a reboot.</summary>
    NewAddress,

    /// <summary>A container runtime is killed, and Keelson is restarted without it.</summary>
    DeadRuntime,

    /// <summary>All machines lose their power at once.</summary>
    RebootAll,

    /// <summary>The routers in front of nodes forget their connections.</summary>
    ForgetfulNat,

    /// <summary>Clients fail, although every process runs and responds.</summary>
    Quiet,

    /// <summary>A bit flips in a file of one member.</summary>
    FlippedBit,

    /// <summary>A file of one member loses its end.</summary>
    TruncatedFile,

    /// <summary>A file of one member disappears.</summary>
    DeletedFile,

    /// <summary>One member is killed, and starts with an empty directory.</summary>
    LostDisk,

    /// <summary>The disk of one member takes no writes.</summary>
    StalledDisk,

    /// <summary>The disk of one member takes writes only twice a second.</summary>
    SlowDisk,
}
