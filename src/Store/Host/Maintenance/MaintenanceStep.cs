namespace Keelson.Store.Host.Maintenance;

/// <summary>The main work of one round of the <see cref="MaintenanceLoop"/>.</summary>
internal enum MaintenanceStep
{
    /// <summary>Copies what is live out of segments that are mostly garbage, if there are any.</summary>
    Reclaim,

    /// <summary>Asks the apply thread to pin a state between two batches.</summary>
    RequestCheckpoint,

    /// <summary>The apply thread has not done so yet.</summary>
    Wait,

    /// <summary>Writes the pinned state, as a checkpoint or as a spill.</summary>
    WriteCheckpoint,
}
