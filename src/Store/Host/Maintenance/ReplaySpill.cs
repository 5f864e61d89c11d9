using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Order;

namespace Keelson.Store.Host.Maintenance;

/// <summary>Frees memory while a start replays the log, when there is no maintenance loop yet.</summary>
internal static class ReplaySpill
{
    /// <inheritdoc cref="Checkpointer.TrySpill"/>
    public static bool TryWrite(StoreParts parts)
    {
        var checkpointer = new Checkpointer(parts, betweenPieces: static () => { });
        if (!parts.HasSpilledInReplay)
        {
            // A root that a power failure could bring back may name other files.
            if (parts.Roots is [var newest, ..])
            {
                RootSlots.MakeDurable(parts.Disk, newest);
            }

            checkpointer.RemoveUnnamedFiles(guarded: []);
        }

        bool isWritten = checkpointer.TrySpill(checkpointer.BeginSpill(parts.State), new DiskReserve(parts));
        parts.History.Trim();
        parts.Pages.Evict();
        return isWritten;
    }
}
