namespace Keelson.Store.Host.Maintenance;

/// <summary>What the <see cref="MaintenanceLoop"/> knows at the start of a round, and what follows from it.</summary>
internal readonly record struct MaintenanceFacts
{
    /// <summary>The apply thread was asked to pin a state.</summary>
    public bool HasRequested { get; init; }

    /// <summary>The apply thread has pinned it.</summary>
    public bool HasPinnedState { get; init; }

    /// <summary>The disk has room for a checkpoint, if need be in its reserve.</summary>
    public bool CheckpointFits { get; init; }

    /// <inheritdoc cref="DiskReserve.IsLow"/>
    public bool IsDiskLow { get; init; }

    /// <inheritdoc cref="GrowthLimits.IsCheckpointDue"/>
    public bool IsCheckpointDue { get; init; }

    /// <summary>A checkpoint would free memory: see <see cref="SlowWrites"/>.</summary>
    public bool WantsMemory { get; init; }

    /// <summary>A checkpoint would free space that a person has asked for, or that a low disk needs.</summary>
    public bool WantsSpace { get; init; }

    /// <summary>A state transfer has left files behind, which only a checkpoint removes.</summary>
    public bool HasDiscardedFiles { get; init; }

    /// <summary>Reclaim has replaced files that a root still names.</summary>
    public bool HasReplacedFiles { get; init; }

    /// <summary>No write is coming that would make a checkpoint due.</summary>
    public bool IsIdle { get; init; }

    public MaintenanceStep Decide()
    {
        if (HasRequested)
        {
            return HasPinnedState ? MaintenanceStep.WriteCheckpoint : MaintenanceStep.Wait;
        }

        // An early checkpoint trades disk space for memory, which a low disk cannot afford.
        bool freesMemory = WantsMemory && !IsDiskLow;
        bool freesSpace = WantsSpace || HasDiscardedFiles || (HasReplacedFiles && IsIdle);
        return CheckpointFits && (IsCheckpointDue || freesMemory || freesSpace)
            ? MaintenanceStep.RequestCheckpoint
            : MaintenanceStep.Reclaim;
    }
}
