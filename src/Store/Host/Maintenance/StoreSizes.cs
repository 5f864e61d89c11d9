using System.Runtime.InteropServices;
using Keelson.Store.History;
using Keelson.Store.Host.Order;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Maintenance;

/// <summary>The store's size without the log, as etcd reports it.</summary>
/// <remarks>
/// The history counts as it is before compression. So members reach their quota together, whichever of them compress,
/// and the quota also limits the size of a snapshot.
/// </remarks>
/// <param name="OnDiskBytes">History and tree, garbage included.</param>
/// <param name="InUseBytes">The live part: readable versions and the tree.</param>
/// <param name="RecordedBytes">
/// Bytes recorded since the start at the time of the count; later ones are added to it.
/// </param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct StoreSizes(long OnDiskBytes, long InUseBytes, long RecordedBytes)
{
    /// <summary>What compression saves of <see cref="OnDiskBytes"/>.</summary>
    public long SavedBytes { get; private init; }

    /// <summary>Adds up all segments. Maintenance thread only.</summary>
    public static StoreSizes Count(StoreParts parts)
    {
        long recorded = parts.Machine.RecordedBytes;
        long onDisk = 0;
        long dead = 0;
        long saved = 0;
        foreach (HistorySegment segment in parts.History.View.Segments)
        {
            onDisk += segment.End;
            dead += segment.DeadBytes;
            saved += segment.Written.End - segment.Written.StoredEnd;
        }

        foreach (TreeSegment segment in parts.Pages.Segments)
        {
            onDisk += segment.Bytes;
            dead += segment.Bytes - segment.LiveBytes;
        }

        return new StoreSizes(onDisk, onDisk - dead, recorded) { SavedBytes = saved };
    }
}
