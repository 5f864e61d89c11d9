using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Records the versions of a <see cref="BulkLoad"/>. They come in order of revision, in which nearly each would read
/// and rewrite another leaf of a large tree. So they wait in a small tree in memory, and move on in order of key.
/// </summary>
/// <remarks>
/// Once the small tree is full, each new version pushes out the next one of a sweep over the keys, which then begins
/// again (replacement selection: Knuth, The Art of Computer Programming, 5.4.1). No call takes long, since a member
/// that sends its state does not wait for ever.
/// </remarks>
internal sealed class VersionSorter : IDisposable
{
    private readonly WorkingState _state;
    private readonly BulkLoad _load;
    private readonly PageStore _pages;
    private readonly EditableTree _waiting;
    private readonly TreeCursor _cursor;
    private readonly long _bytesMax;

    /// <summary>The key that the sweep has reached.</summary>
    private readonly ProtoBuffer _key = new();

    public VersionSorter(StoreParts parts, WorkingState state, BulkLoad load)
    {
        _state = state;
        _load = load;
        _bytesMax = Math.Min(parts.Tuning.SortedBytesMax, parts.Pages.Options.ResidentBytesMax);
        // These pages are never frozen, so they change in place and never reach the disk.
        _pages = new PageStore(parts.Pages.Options, parts.Epochs, parts.Disk);
        _waiting = new EditableTree(_pages, TreeRoot.Empty);
        _cursor = new TreeCursor(_pages);
    }

    /// <summary>Where keys are attached to their leases; null if the attachments come separately.</summary>
    public LeaseTable? Leases { get; init; }

    public bool IsEmpty => _waiting.Root.IsEmpty;

    /// <summary>Records a version that is later than all before it. Called inside an epoch pin.</summary>
    public void Add(ReadOnlySpan<byte> key, VersionEntry entry, ReadOnlySpan<byte> value)
    {
        _state.AppendHistory(key, entry, value);
        Span<byte> payload = stackalloc byte[VersionEntry.PayloadBytesMax];
        _waiting.Insert(key, Reverse(entry.Modified), payload[..entry.WritePayload(payload)], live: false);
        while (_pages.ResidentBytes > _bytesMax)
        {
            MoveNext();
        }
    }

    /// <summary>Moves a portion of the waiting versions. The store is complete only when none is left.</summary>
    public void MovePortion()
    {
        using (_pages.Epochs.Enter())
        {
            while (!IsEmpty && !_load.IsFull)
            {
                MoveNext();
                _load.CountChange();
            }
        }

        _load.End(_state.PublishPart());
    }

    public void Dispose()
    {
        _pages.Dispose();
        _key.Release();
    }

    /// <summary>A tree has the newest version of a key first, but the oldest must move first.</summary>
    private static ChangeRevision Reverse(ChangeRevision revision) => new(-revision.Main, int.MaxValue - revision.Sub);

    private void MoveNext()
    {
        if (!_cursor.Seek(_waiting.Root, _key.Written, ChangeRevision.Last))
        {
            Invariant.Require(_cursor.SeekFirst(_waiting.Root));
        }

        _cursor.CopyKey(_key);
        var entry = VersionEntry.Read(Reverse(_cursor.Revision), _cursor.Payload);
        _state.TryFindNewest(_key.Written, records: true, out VersionEntry previous);
        _state.Keys.InsertFound(_key.Written, entry.Modified, _cursor.Payload, live: !entry.Tombstone);
        Leases?.Move(_key.Written, previous.Lease, entry.Lease);
        _waiting.Remove(_key.Written, _cursor.Revision);
    }
}
