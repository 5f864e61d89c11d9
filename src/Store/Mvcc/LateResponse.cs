using Keelson.Base.Codec;
using Keelson.Base.Memory;
using Keelson.Store.History;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// The postponed reads of a response (<see cref="LateReads"/>). The response has a placeholder for each.
/// </summary>
/// <remarks>
/// Between the request and <see cref="Complete"/> the owner keeps old versions from being trimmed. The pages are kept
/// here, until <see cref="Release"/>.
/// </remarks>
internal sealed class LateResponse(LateReads owner, PageStore pages, HistoryStore history)
{
    /// <summary>A field that no response of etcd has.</summary>
    private const int MarkField = 1000;

    /// <summary>
    /// A transaction that alternates between changes and long reads pins at most this many states. Later reads are not
    /// postponed.
    /// </summary>
    private const int ViewsMax = 128;

    /// <summary>For the lengths of the messages around a read, and its numbers.</summary>
    private const int ReadOverheadBytesMax = 64;

    private readonly List<LateRead> _reads = [];
    private readonly List<PagePin> _pins = [];
    private readonly ReadScope _scope = new(pages);

    /// <summary>Adds a read of the current state, and its placeholder to the response.</summary>
    /// <param name="kind">The operation: a range, or a deletion that returns what it deletes.</param>
    /// <param name="range">The encoded RangeRequest.</param>
    /// <param name="response">The response so far.</param>
    public bool TryAdd(OperationKind kind, byte[] range, WorkingState state, ProtoBuffer response)
    {
        bool isUnchanged = _reads.Count > 0 && _reads[^1].View == state.View;
        if (!isUnchanged)
        {
            if (_pins.Count >= ViewsMax)
            {
                return false;
            }

            _pins.Add(state.PinCurrent(out _));
            for (StoreState? before = state.Before; before is not null; before = before.Before)
            {
                _pins.Add(pages.Pin(before.Keys));
            }
        }

        response.Varint(MarkField, (ulong)_reads.Count);
        _reads.Add(new LateRead(kind, range, state.View));
        return true;
    }

    /// <summary>
    /// Replaces the response that has placeholders by the complete one, inside an epoch pin. A response of more than
    /// <paramref name="bytesMax"/> is dropped.
    /// </summary>
    public void Complete(scoped in EpochPin pin, RequestKind request, ProtoBuffer response, int bytesMax)
    {
        using ReadScope.OpenRead read = _scope.Begin(pin, state: null);
        byte[] marked = response.Written.ToArray();
        response.Clear();
        response.GiveUpAbove(bytesMax);
        if (!response.IsOutline)
        {
            // Reserve the whole size at once, since a buffer this large is slow to grow.
            long bytes = marked.Length + _reads.Sum(Measure);
            response.GetSpan((int)Math.Min(bytes, bytesMax));
        }

        Copy(marked, request == RequestKind.Txn ? OperationKind.Txn : OperationKind.DeleteRange, response);
    }

    /// <summary>Unpins the pages, whether or not the response was completed.</summary>
    public void Release()
    {
        _pins.ForEach(static pin => pin.Dispose());
        owner.Close();
    }

    /// <summary>Copies the response of an operation, replacing the placeholders by what was read.</summary>
    private void Copy(ReadOnlySpan<byte> marked, OperationKind kind, ProtoBuffer response)
    {
        var reader = new ProtoReader(marked);
        while (reader.Next())
        {
            if (reader.Field == MarkField)
            {
                Read(_reads[reader.ReadInt32()], response);
            }
            else if (reader.WireType == WireType.Varint)
            {
                response.Varint(reader.Field, reader.ReadUInt64());
            }
            else if (kind == OperationKind.Txn && reader.Field == TxnResponse.ResponsesField)
            {
                CopyOperation(reader.ReadBytes(), response);
            }
            else
            {
                response.Message(reader.Field, reader.ReadBytes());
            }
        }
    }

    private void CopyOperation(ReadOnlySpan<byte> marked, ProtoBuffer response)
    {
        var reader = new ProtoReader(marked);
        while (reader.Next())
        {
            var kind = (OperationKind)reader.Field;
            TxnResponse.OpenMessages mark = TxnResponse.Begin(response, kind);
            Copy(reader.ReadBytes(), kind, response);
            TxnResponse.End(response, mark);
        }
    }

    private long Measure(LateRead read)
    {
        var reader = new RangeReader(pages, history, _scope);
        reader.Measure(read.View, RangeRequest.Parse(read.Range), out ResponseSize size);
        return size.Bytes + ReadOverheadBytesMax;
    }

    private void Read(LateRead read, ProtoBuffer response)
    {
        bool isDeletion = read.Kind == OperationKind.DeleteRange;
        var range = RangeRequest.Parse(read.Range);
        range.WithoutCount = isDeletion;
        int field = isDeletion ? DeleteRangeApplier.PreviousField : RangeReader.KeyValuesField;
        var reader = new RangeReader(pages, history, _scope, keyValuesField: field) { CountsByChanges = false };
        reader.Execute(read.View, range, response);
    }

    private readonly record struct LateRead(OperationKind Kind, byte[] Range, ReadView View);
}
