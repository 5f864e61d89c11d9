using System.Buffers;
using System.Buffers.Binary;
using Keelson.Base;
using Keelson.Base.Memory;
using Keelson.Store.CatchUp;
using Keelson.Store.Checkpoint;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Sends a snapshot in pieces to a member that needs compacted log entries (docs/formats/catch-up.md). Writes continue
/// meanwhile. One thread at a time.
/// </summary>
/// <remarks>
/// The history comes first, in order of revision, and the auxiliary trees (leases, settings) last. The receiver
/// rebuilds its tree of keys from the history. Example: a member stopped at revision 500, and this store is at revision
/// 900 and compacted at 400. It sends the versions 501 to 900 and then the leases. If the connection breaks after
/// revision 700, any member continues from there. Had the store been compacted at 600, it would send everything that it
/// retains, because deletions between 500 and 600 are gone.
/// </remarks>
internal sealed class StateSource : IDisposable
{
    private const int EntriesPerPin = 4096;

    private readonly Snapshot _snapshot;
    private readonly int _pieceBytes;
    private readonly StateFrames _frames;
    private readonly bool _resumes;
    private readonly ArrayBufferWriter<byte> _piece = new();
    private readonly TreeCursor _cursor;
    private StatePieceKind _next = StatePieceKind.Begin;
    private AuxiliaryTree _tree = AuxiliaryTree.Leases;
    private byte[] _nextKey = [];
    private bool _hasFrame;

    /// <summary>Takes ownership of the snapshot.</summary>
    /// <param name="held">The position that the receiver has reached.</param>
    /// <param name="pieceBytes">The size at which a piece is complete.</param>
    /// <exception cref="StoreDamageException">The history is damaged where the receiver's ends.</exception>
    public StateSource(Snapshot snapshot, StatePosition held, int pieceBytes)
    {
        _snapshot = snapshot;
        _pieceBytes = pieceBytes;
        _cursor = new TreeCursor(snapshot.Pages);
        try
        {
            _frames = StateFrames.After(snapshot, held, out _resumes);
        }
        catch
        {
            snapshot.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="StateFrames.IsKept"/>
    public VersionFilter? IsKept
    {
        get => _frames.IsKept;
        init => _frames.IsKept = value;
    }

    /// <summary>The state that the receiver will have.</summary>
    public StoreState State => _snapshot.State;

    /// <summary>The next piece, or null after the last one. Valid until the next call.</summary>
    /// <exception cref="StoreException">Compacted: a step took too long. Stopped.</exception>
    public ReadOnlyMemory<byte>? Next()
    {
        _piece.ResetWrittenCount();
        switch (_next)
        {
            case StatePieceKind.Begin:
                WriteBegin();
                break;
            case StatePieceKind.Frames:
                WriteFrames();
                break;
            case StatePieceKind.Entries:
                WriteEntries();
                break;
            case StatePieceKind.End:
                WriteHeader(StatePieceKind.End, 0);
                _next = default;
                break;
            default:
                return null;
        }

        return _piece.WrittenMemory;
    }

    public void Dispose() => _snapshot.Dispose();

    private void WriteBegin()
    {
        WriteHeader(StatePieceKind.Begin, _resumes ? StatePieceLayout.Resumes : (byte)0);
        StateMetadata.Write(_piece.GetSpan(RootLayout.MetadataBytes), _snapshot.State);
        _piece.Advance(RootLayout.MetadataBytes);
        _hasFrame = _frames.Next();
        _next = _hasFrame ? StatePieceKind.Frames : StatePieceKind.Entries;
    }

    private void WriteFrames()
    {
        WriteHeader(StatePieceKind.Frames, 0);
        while (_hasFrame && _piece.WrittenCount < _pieceBytes)
        {
            _piece.Write(_frames.Frame);
            _hasFrame = _frames.Next();
        }

        _next = _hasFrame ? StatePieceKind.Frames : StatePieceKind.Entries;
    }

    /// <summary>
    /// Each piece seeks again to where the last one ended, because an epoch pin must not last from call to call.
    /// </summary>
    private void WriteEntries()
    {
        WriteHeader(StatePieceKind.Entries, (byte)_tree);
        using EpochPin pin = _snapshot.Enter();
        TreeRoot root = RootOf(_tree);
        bool more = _nextKey.Length == 0 ? _cursor.SeekFirst(root) : _cursor.Seek(root, _nextKey, default);
        for (int count = 0; more && count < EntriesPerPin && _piece.WrittenCount < _pieceBytes; count++)
        {
            WriteEntry();
            more = _cursor.Next();
        }

        _nextKey = more ? _cursor.CopyKey() : [];
        if (!more)
        {
            _next = _tree == AuxiliaryTree.Settings ? StatePieceKind.End : StatePieceKind.Entries;
            _tree++;
        }
    }

    private void WriteEntry()
    {
        Invariant.Require(_cursor.Live);
        int keyLength = _cursor.KeyLength;
        ReadOnlySpan<byte> payload = _cursor.Payload;
        Span<byte> entry = _piece.GetSpan(StatePieceLayout.EntryHeaderBytes + keyLength + payload.Length);
        BinaryPrimitives.WriteInt32LittleEndian(entry[StatePieceLayout.EntryKeyLengthOffset..], keyLength);
        BinaryPrimitives.WriteInt32LittleEndian(entry[StatePieceLayout.EntryPayloadLengthOffset..], payload.Length);
        _cursor.CopyKey(entry[StatePieceLayout.EntryHeaderBytes..]);
        payload.CopyTo(entry[(StatePieceLayout.EntryHeaderBytes + keyLength)..]);
        _piece.Advance(StatePieceLayout.EntryHeaderBytes + keyLength + payload.Length);
    }

    private TreeRoot RootOf(AuxiliaryTree tree) => tree switch
    {
        AuxiliaryTree.Leases => _snapshot.State.Leases,
        AuxiliaryTree.LeaseKeys => _snapshot.State.LeaseKeys,
        AuxiliaryTree.LeaseDeadlines => _snapshot.State.LeaseDeadlines,
        _ => _snapshot.State.Settings,
    };

    private void WriteHeader(StatePieceKind kind, byte detail)
    {
        Span<byte> header = _piece.GetSpan(StatePieceLayout.HeaderBytes)[..StatePieceLayout.HeaderBytes];
        header.Clear();
        header[StatePieceLayout.KindOffset] = (byte)kind;
        header[StatePieceLayout.DetailOffset] = detail;
        header[StatePieceLayout.CompressesOffset] =
            Convert.ToByte(kind == StatePieceKind.Begin && _snapshot.History.IsCompressing);
        _piece.Advance(StatePieceLayout.HeaderBytes);
    }
}
