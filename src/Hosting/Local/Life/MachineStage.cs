namespace Keelson.Hosting.Local.Life;

/// <summary>Where a machine is in its life.</summary>
internal enum MachineStage
{
    /// <summary>No operation is under way. The machine is new, or runs in its cluster.</summary>
    Settled,

    /// <summary>It has set its state aside for a restored cluster, or has only some of a cluster's keys.</summary>
    Joining,

    /// <summary>A setup has restored a backup, and has yet to bring the other machines in.</summary>
    Restored,

    /// <summary>A command has begun to delete its store and keys.</summary>
    Leaving,
}
