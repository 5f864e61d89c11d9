using System.Buffers;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Store.History;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Turns the outline of a response into the response, part by part. Its size is known before a value is read, so that
/// it can be sent as one gRPC message that is never whole in memory.
/// </summary>
/// <remarks>
/// Example: the outline of 10,000 keys with 1 GB of values takes 160 kB. Only the history is read afterwards, so no
/// page of the tree stays pinned for a slow client.
/// </remarks>
internal sealed class OutlineReader
{
    private readonly HistoryStore _history;
    private readonly RangeValueWriter _values;
    private readonly List<Section> _sections = [];
    private int _next;

    /// <param name="isTxn">Whether the outline has nested responses, whose lengths change.</param>
    public OutlineReader(HistoryStore history, ReadOnlyMemory<byte> outline, bool isTxn)
    {
        _history = history;
        _values = new RangeValueWriter(history, RangeReader.KeyValuesField);
        Bytes = isTxn ? AddTxn(outline) : AddFields(outline);
    }

    public long Bytes { get; }

    /// <summary>Writes the next part, inside an epoch pin; false after the last.</summary>
    public bool Read(ProtoBuffer part)
    {
        if (_next == _sections.Count)
        {
            return false;
        }

        (ReadOnlyMemory<byte> rest, bool isHead) = _sections[_next];
        if (isHead)
        {
            part.Write(rest.Span);
            _next++;
            return true;
        }

        rest = rest[ReadFields(rest.Span, part)..];
        _sections[_next] = new Section(rest, IsHead: false);
        if (rest.IsEmpty)
        {
            _next++;
        }

        return true;
    }

    /// <summary>Returns how many bytes of the outline the part covers.</summary>
    private int ReadFields(ReadOnlySpan<byte> outline, ProtoBuffer part)
    {
        var reader = new ProtoReader(outline);
        for (int count = 0; count < RangeValueWriter.ValuesMax && part.Length < RangeValueWriter.BytesMax; count++)
        {
            int start = reader.Position;
            if (!reader.Next())
            {
                break;
            }

            if (reader.Field == ValueReference.OutlineField)
            {
                Resolve(ValueReference.Parse(reader.ReadBytes()), part);
            }
            else
            {
                reader.Skip();
                _values.Flush(part);
                part.Write(outline[start..reader.Position]);
            }
        }

        _values.Flush(part);
        return reader.Position;
    }

    private void Resolve(ValueReference reference, ProtoBuffer part)
    {
        if (!reference.KeysOnly)
        {
            _values.Add(reference, part);
            return;
        }

        Invariant.Require(KeyValueView.TryRead(_history.Read(reference.Revision), out KeyValueView stored));
        KeyValueCodec.Write(stored with { Value = default }, part.Message(reference.Field, reference.Length));
    }

    private long AddFields(ReadOnlyMemory<byte> outline)
    {
        _sections.Add(new Section(outline, IsHead: false));
        long bytes = 0;
        var reader = new ProtoReader(outline.Span);
        for (int start = 0; reader.Next(); start = reader.Position)
        {
            if (reader.Field == ValueReference.OutlineField)
            {
                var reference = ValueReference.Parse(reader.ReadBytes());
                bytes += ProtoSize.Message(reference.Field, reference.Length);
            }
            else
            {
                reader.Skip();
                bytes += reader.Position - start;
            }
        }

        return bytes;
    }

    private long AddTxn(ReadOnlyMemory<byte> outline)
    {
        long bytes = 0;
        var reader = new ProtoReader(outline.Span);
        for (int start = 0; reader.Next(); start = reader.Position)
        {
            if (reader.Field != TxnResponse.ResponsesField)
            {
                reader.Skip();
                bytes += AddFields(outline[start..reader.Position]);
                continue;
            }

            // A ResponseOp has one field, whose number is the operation's kind.
            var operation = new ProtoReader(reader.ReadBytes());
            Invariant.Require(operation.Next());
            int length = operation.ReadBytes().Length;
            bytes += AddOperation((OperationKind)operation.Field, outline.Slice(reader.Position - length, length));
        }

        return bytes;
    }

    private long AddOperation(OperationKind kind, ReadOnlyMemory<byte> outline)
    {
        int position = _sections.Count;
        long bytes = kind == OperationKind.Txn ? AddTxn(outline) : AddFields(outline);
        byte[] inner = HeadOf((int)kind, bytes);
        byte[] head = [.. HeadOf(TxnResponse.ResponsesField, inner.Length + bytes), .. inner];
        _sections.Insert(position, new Section(head, IsHead: true));
        return head.Length + bytes;
    }

    private static byte[] HeadOf(int field, long length)
    {
        Span<byte> head = stackalloc byte[2 * ProtoSize.VarintBytesMax];
        var writer = new ProtoWriter(head);
        writer.Tag(field, WireType.Length);
        writer.Varint((ulong)length);
        return head[..writer.Position].ToArray();
    }

    /// <param name="IsHead">Whether the bytes are the tags and lengths of an operation, and no whole fields.</param>
    private readonly record struct Section(ReadOnlyMemory<byte> Bytes, bool IsHead);
}
