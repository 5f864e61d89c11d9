using System.Buffers.Binary;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.CatchUp;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Builds a state received from another member, in the directory of the running store, in files that no root refers to
/// yet. <see cref="StateInstallation"/> then switches to it. One thread at a time.
/// </summary>
internal sealed class StateBuild : IDisposable
{
    private readonly StoreParts _live;
    private readonly StoreOptions _options;
    private readonly Func<bool> _hasSpace;
    private StoreParts _parts;
    private WorkingState _state;
    private BulkLoad _load;
    private VersionSorter _sorter;
    private StoreState? _metadata;
    private AuxiliaryTree _lastTree;
    private byte[] _lastKey = [];

    /// <param name="live">The store that is running in the directory.</param>
    /// <param name="options">The options of that store.</param>
    /// <param name="hasSpace">False when the disk is too full for the running store to continue.</param>
    /// <param name="own">The running store's root if the transfer continues from it; otherwise null.</param>
    public StateBuild(StoreParts live, StoreOptions options, Func<bool> hasSpace, RootRecord? own = null)
    {
        _live = live;
        _hasSpace = hasSpace;
        // The two stores share one store's cache size meanwhile.
        _options = options with
        {
            TreeCacheBytesMax = Math.Max(1, options.TreeCacheBytesMax / 2),
            ValueCacheBytesMax = Math.Max(1, options.ValueCacheBytesMax / 2),
            TailBytesMax = Math.Max(1, options.TailBytesMax / 2),
            Observer = null,
        };
        live.StopRemovals();
        // A restored backup has no log entry that other members could compare.
        if (own is null || StatePosition.Of(own).IsStart)
        {
            own = null;
        }

        Begin(own);
        if (own is not null)
        {
            TakeOver(own);
        }
    }

    /// <summary>The position reached in the history. The transfer can continue from here with another sender.</summary>
    public StatePosition Position { get; private set; }

    /// <summary>
    /// Called between the portions of the last piece, which can take a minute. Returns a reason to give up, or null.
    /// </summary>
    public Func<string?>? Finishing { get; set; }

    /// <summary>Bytes received so far.</summary>
    public long ReceivedBytes => _state.RecordedBytes;

    /// <summary>The complete state, durable except for its root; null until the last piece was added.</summary>
    public RootRecord? Result { get; private set; }

    /// <summary>Whether a piece was refused because the disk is too full.</summary>
    public bool LacksRoom { get; private set; }

    /// <summary>
    /// Adds the next piece. Returns what is wrong with it, or null. After an error the build must be discarded.
    /// </summary>
    /// <exception cref="Base.Seams.DiskException">The disk failed.</exception>
    public string? Add(ReadOnlySpan<byte> piece)
    {
        if (piece.Length < StatePieceLayout.HeaderBytes)
        {
            return "a piece without a header";
        }

        var kind = (StatePieceKind)piece[StatePieceLayout.KindOffset];
        byte detail = piece[StatePieceLayout.DetailOffset];
        if (kind != StatePieceKind.Begin && (_metadata is null || Result is not null))
        {
            return $"{kind} before the beginning or behind the end";
        }

        ReadOnlySpan<byte> body = piece[StatePieceLayout.HeaderBytes..];
        return kind switch
        {
            StatePieceKind.Begin => Begin(
                body, resumes: detail == StatePieceLayout.Resumes, piece[StatePieceLayout.CompressesOffset] != 0),
            StatePieceKind.Frames => AddFrames(body),
            StatePieceKind.Entries => AddEntries((AuxiliaryTree)detail, body),
            StatePieceKind.End => End(),
            _ => $"a piece of kind {kind}",
        };
    }

    /// <summary>Discards an incomplete state; the files of a complete one remain for its installation.</summary>
    public void Dispose()
    {
        Close();
        _live.KeepsUnnamedFiles = Result is not null;
    }

    [System.Diagnostics.CodeAnalysis.MemberNotNull(nameof(_parts), nameof(_state), nameof(_load), nameof(_sorter))]
    private void Begin(RootRecord? own)
    {
        _parts = StoreParts.CreateBeside(new SharedDisk(_live.Disk), _options, _live.NumbersBeside, own);
        if (_live.History.IsCompressing)
        {
            _parts.History.BeginCompressing();
        }

        _state = new WorkingState(_parts.Pages, _parts.History, _parts.State);
        _load = new BulkLoad(_parts, _state);
        _sorter = new VersionSorter(_parts, _state, _load);
        Position = own is null ? StatePosition.Start : StatePosition.Of(own);
    }

    private void Close()
    {
        _sorter.Dispose();
        _parts.Dispose();
    }

    private void TakeOver(RootRecord own)
    {
        try
        {
            CopyOpenSegment(own);
        }
        catch
        {
            Close();
            throw;
        }
    }

    /// <summary>The open segment is copied, because the running store continues to append to it.</summary>
    private void CopyOpenSegment(RootRecord own)
    {
        using var epochs = new EpochGate();
        using HistoryStore history = StoreParts.OpenHistory(_parts.Disk, _options, epochs, own);
        HistoryState state = own.DecodeHistory();
        var cursor = new HistoryCursor(history) { IncludeBatchEnds = true };
        cursor.Seek(state.Segments[^1].First.Revision);
        bool more = true;
        while (more)
        {
            using EpochPin pin = epochs.Enter();
            more = cursor.TryNext(state.Position.Revision, out HistoryFrame frame);
            if (more && cursor.Segment!.Id == state.Position.Segment)
            {
                _parts.History.Copy(frame);
            }
        }
    }

    private string? Begin(ReadOnlySpan<byte> body, bool resumes, bool senderCompresses)
    {
        if (body.Length != RootLayout.MetadataBytes || (resumes && Position.IsStart))
        {
            return "a beginning that does not fit";
        }

        if (!resumes && !Position.IsStart)
        {
            Close();
            Begin(own: null);
        }

        // Such a cluster has left 0.6.0 for good, and its disks may have no room for a plain history.
        if (senderCompresses)
        {
            _parts.CompressIfAllowed();
        }

        ForgetEntries();
        _metadata = StateMetadata.Read(body);
        Position = Position with { CompactRevision = _metadata.CompactRevision };
        return null;
    }

    /// <summary>The auxiliary trees belong to one state, so they are sent again completely after the history.</summary>
    private void ForgetEntries()
    {
        (_lastTree, _lastKey) = (default, []);
        var cursor = new TreeCursor(_parts.Pages);
        foreach (EditableTree tree in (EditableTree[])
            [_state.Leases, _state.LeaseKeys, _state.LeaseDeadlines, _state.Settings])
        {
            using EpochPin pin = _parts.Epochs.Enter();
            while (cursor.SeekFirst(tree.Root))
            {
                byte[] key = cursor.CopyKey();
                Invariant.Require(tree.Remove(key, default));
            }
        }
    }

    private string? AddFrames(ReadOnlySpan<byte> frames)
    {
        while (!frames.IsEmpty)
        {
            using (_parts.Epochs.Enter())
            {
                if (AddPortion(ref frames) is { } error)
                {
                    return error;
                }
            }

            if (_load.IsFull)
            {
                _load.End(_state.PublishPart());
            }
        }

        return CheckSpace();
    }

    private string? CheckSpace()
    {
        if (_hasSpace())
        {
            return null;
        }

        LacksRoom = true;
        return "the disk has no room for a second state, beside which at least "
            + $"{_options.Tuning.DiskReserveBytesMin >> 20} MiB must stay free";
    }

    /// <summary>Adds at most one portion of frames.</summary>
    private string? AddPortion(ref ReadOnlySpan<byte> frames)
    {
        while (!frames.IsEmpty && !_load.IsFull)
        {
            int length = HistoryFrameLayout.FrameBytes(frames);
            if (length == 0 || !HistoryFrameLayout.IsIntact(frames[..length]))
            {
                return $"a damaged frame behind {Position.Last}";
            }

            var frame = new HistoryFrame(frames[..length]);
            if (!(frame.IsBatchEnd ? TryEndBatch(frame) : TryAddVersion(frame)))
            {
                return $"a frame that cannot follow {Position.Last}";
            }

            frames = frames[length..];
            _load.CountChange();
        }

        return null;
    }

    private bool TryAddVersion(HistoryFrame frame)
    {
        if (frame.Revision <= Position.Last || !KeyValueView.TryRead(frame.KeyValue, out KeyValueView keyValue)
            || !VersionEntry.TryOf(frame.Revision, frame.IsTombstone, keyValue, out VersionEntry entry))
        {
            return false;
        }

        _sorter.Add(keyValue.Key, entry, keyValue.Value);
        Position = Position with { Last = frame.Revision };
        return true;
    }

    private bool TryEndBatch(HistoryFrame frame)
    {
        bool isInOrder = frame.Revision >= Position.Last
            && frame.Revision == ChangeRevision.LastOf(frame.Revision.Revision);
        if (!isInOrder || !HistoryBatchEnd.TryRead(frame, out HistoryBatchEnd end))
        {
            return false;
        }

        _parts.History.EndBatch(frame.Revision, end);
        Position = Position with
        {
            Last = frame.Revision,
            BatchRevision = frame.Revision.Revision,
            BatchIndex = end.Index,
            ChainHash = end.ChainHash,
        };
        return true;
    }

    private string? AddEntries(AuxiliaryTree kind, ReadOnlySpan<byte> entries)
    {
        EditableTree? tree = kind switch
        {
            AuxiliaryTree.Leases => _state.Leases,
            AuxiliaryTree.LeaseKeys => _state.LeaseKeys,
            AuxiliaryTree.LeaseDeadlines => _state.LeaseDeadlines,
            AuxiliaryTree.Settings => _state.Settings,
            _ => null,
        };
        bool isValid = tree is not null && kind >= _lastTree;
        ReadOnlySpan<byte> last = kind == _lastTree ? _lastKey : default;
        using (_parts.Epochs.Enter())
        {
            while (isValid && !entries.IsEmpty)
            {
                isValid = TryReadEntry(entries, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> payload)
                    && key.SequenceCompareTo(last) > 0;
                if (isValid)
                {
                    tree!.Insert(key, default, payload, live: true);
                    entries = entries[(StatePieceLayout.EntryHeaderBytes + key.Length + payload.Length)..];
                    last = key;
                }
            }
        }

        (_lastTree, _lastKey) = (kind, last.ToArray());
        _load.End(_state.PublishPart());
        return isValid ? null : $"entries of {kind} that are invalid";
    }

    private static bool TryReadEntry(
        ReadOnlySpan<byte> entries, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> payload)
    {
        key = default;
        payload = default;
        if (entries.Length < StatePieceLayout.EntryHeaderBytes)
        {
            return false;
        }

        int keyLength = BinaryPrimitives.ReadInt32LittleEndian(entries[StatePieceLayout.EntryKeyLengthOffset..]);
        int payloadLength =
            BinaryPrimitives.ReadInt32LittleEndian(entries[StatePieceLayout.EntryPayloadLengthOffset..]);
        entries = entries[StatePieceLayout.EntryHeaderBytes..];
        if (keyLength <= 0 || payloadLength is < 0 or > TreeEntry.PayloadBytesMax
            || (long)keyLength + payloadLength > entries.Length)
        {
            return false;
        }

        key = entries[..keyLength];
        payload = entries.Slice(keyLength, payloadLength);
        return true;
    }

    private string? End()
    {
        // The history must end exactly at the state's position, since the next batch is chained to it.
        if (Position.BatchIndex != _metadata!.AppliedIndex || Position.ChainHash != _metadata.ChainHash)
        {
            return $"expected the end of entry {_metadata.AppliedIndex}, found that of {Position.BatchIndex}";
        }

        while (!_sorter.IsEmpty)
        {
            if ((CheckSpace() ?? Finishing?.Invoke()) is { } error)
            {
                return error;
            }

            _sorter.MovePortion();
        }

        Result = _load.Save(_state.PublishReceived(_metadata));
        return null;
    }
}
