namespace Keelson.StoreServer.Repairs;

/// <summary>What was done about damage; the names are in the <see cref="RepairJournal"/>.</summary>
internal enum RepairEvent
{
    /// <summary>The member fetched another one's state, or rebuilt its index.</summary>
    Repaired,

    /// <summary>The member had lost its log, and came back under a new ID.</summary>
    Replaced,

    /// <summary>The member stays out.</summary>
    Retired,
}
