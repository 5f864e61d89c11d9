using System.Buffers.Binary;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Protobuf;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// Objects in protobuf, which Kubernetes' own components prefer (apimachinery, runtime/serializer/protobuf). A document
/// begins with its length, so a list is buffered, compressed if it would not fit otherwise. One that is too long even
/// then is sent as JSON if the client accepts that, and is otherwise encoded twice: to measure it, and to send it.
/// </summary>
internal sealed class ObjectProtobufSerializer(MessageSource source) : Serializer
{
    private const int ListMetadataField = 1;
    private const int ListItemField = 2;
    private const int EventTypeField = 1;
    private const int EventObjectField = 2;
    private const int RawField = 1;

    /// <summary>A list is buffered in pieces, because one buffer would be copied each time that it grows.</summary>
    private const int PieceBytes = 256 << 10;

    /// <summary>
    /// Objects of one kind have most of their bytes in common, so a list may shrink by this factor. Compressing a
    /// longer one would probably only delay its restart.
    /// </summary>
    private const int CompressionFactor = 8;

    private readonly ProtoBuffer _document = new();
    private ProtoBuffer _items = new();

    /// <summary>The full pieces that precede <see cref="_items"/>.</summary>
    private List<ListPiece>? _pieces;
    private bool _compresses;
    private TypeMeta _listType;
    private ListMode _mode;
    private Serializer? _activeFallback;

    /// <summary>Bytes of the list that were measured and not yet written.</summary>
    private long _measured;

    private enum ListMode
    {
        Buffering,
        Measuring,
        Streaming,
    }

    /// <summary>Used for lists that are too long; null if the client accepts protobuf only.</summary>
    public Serializer? Fallback { get; init; }

    public override string ContentType => _activeFallback?.ContentType ?? MediaRange.Protobuf;

    public override string StreamContentType => $"{MediaRange.Protobuf};stream=watch";

    public override string? SharedFormat => source is ObjectMessages ? MediaRange.Protobuf : null;

    public override long BufferedBytes =>
        _items.Length + (_pieces?.Sum(static piece => (long)piece.BufferedBytes) ?? 0);

    public override bool IsStreamed => _mode == ListMode.Streaming;

    /// <summary>The length that the buffered part of the list has in the response.</summary>
    private long BufferedLength => _items.Length + (_pieces?.Sum(static piece => (long)piece.Length) ?? 0);

    public override void PlanBuffering(double progress, long bytesMax)
    {
        double expected = BufferedLength / progress;
        _compresses = expected > bytesMax && expected <= CompressionFactor * bytesMax;
    }

    public override void StopBuffering()
    {
        _activeFallback = Fallback;
        _mode = Fallback is null ? ListMode.Measuring : ListMode.Streaming;
        _measured = BufferedLength;
        _pieces?.ForEach(static piece => piece.Release());
        _pieces = null;
        _items.Release();
    }

    public override void WriteObject(PooledBuffer output, in StoredObject value)
    {
        Encode(value, output);
        _items.Release();
    }

    public override void BeginList(PooledBuffer output, ServedKind kind)
    {
        TypeMeta type = source.TypeOf(kind.Description);
        _listType = type with { Kind = $"{type.Kind}List" };
        _items.Clear();
        if (_activeFallback is not null)
        {
            _activeFallback.BeginList(output, kind);
        }
        else if (_mode == ListMode.Streaming)
        {
            ProtobufDocument.Begin(output, _listType, _measured);
        }
    }

    public override void WriteItem(PooledBuffer output, in StoredObject value)
    {
        if (_activeFallback is not null)
        {
            _activeFallback.WriteItem(output, value);
            return;
        }

        // Encoded apart, so that an object that fails leaves nothing in the list.
        _document.Clear();
        source.Write(_document, value);
        if (_items.Length > 0 && _items.Length + _document.Length + (2 * ProtoSize.VarintBytesMax) > PieceBytes)
        {
            BeginPiece();
        }

        _items.Message(ListItemField, _document.Written);
        Drain(output);
    }

    public override void EndList(PooledBuffer output, ListMetadata facts)
    {
        foreach (ListPiece piece in EndListInPieces(output, facts))
        {
            Copy(piece.Open().Span, output);
            piece.Release();
        }
    }

    public override IReadOnlyList<ListPiece> EndListInPieces(PooledBuffer output, ListMetadata facts)
    {
        if (_activeFallback is not null)
        {
            return _activeFallback.EndListInPieces(output, facts);
        }

        ListPiece[] rest = [];
        ListMeta.WriteProto(_items, ListMetadataField, facts.ToMetadata());
        Drain(output);
        switch (_mode)
        {
            case ListMode.Buffering when _pieces is not null:
                ProtobufDocument.Begin(output, _listType, BufferedLength);
                ProtobufDocument.End(_items);
                rest = [.. _pieces, new ListPiece(_items)];
                (_pieces, _items) = (null, new ProtoBuffer());
                break;
            case ListMode.Buffering:
                ProtobufDocument.Write(output, _listType, _items.Written);
                break;
            case ListMode.Measuring:
                _mode = ListMode.Streaming;
                break;
            case ListMode.Streaming when _measured == 0:
                ProtobufDocument.End(output);
                break;
            default:
                throw new InvalidOperationException($"the list differs by {_measured} bytes from its measured length");
        }

        _items.Release();
        _document.Release();
        return rest;
    }

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value)
    {
        _document.Clear();
        Encode(value, _document);
        WriteFrame(output, type, _document.Written);
    }

    public override void WriteBookmark(
        PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents)
    {
        _items.Clear();
        ObjectMeta.WriteProto(_items, ListMetadataField, new Bookmark(revision, endsInitialEvents).ToMetadata());
        _document.Clear();
        ProtobufDocument.Write(_document, source.TypeOf(kind.Description), _items.Written);
        WriteFrame(output, "BOOKMARK", _document.Written);
    }

    public override void WriteError(PooledBuffer output, StatusError error)
    {
        _document.Clear();
        ObjectProtobuf.Write(_document, error.ToStatus());
        WriteFrame(output, "ERROR", _document.Written);
    }

    private static void Copy(ReadOnlySpan<byte> bytes, PooledBuffer output)
    {
        bytes.CopyTo(output.GetSpan(bytes.Length));
        output.Advance(bytes.Length);
    }

    private void BeginPiece()
    {
        var full = new ListPiece(_items);
        if (_compresses)
        {
            full.Compress();
        }

        (_pieces ??= []).Add(full);
        _items = new ProtoBuffer();
        _items.GetSpan(PieceBytes);
    }

    /// <summary>Encodes the object as a document of its own.</summary>
    private void Encode(in StoredObject value, PooledBuffer output)
    {
        _items.Clear();
        source.Write(_items, value);
        ProtobufDocument.Write(output, source.TypeOf(value.Kind.Description), _items.Written);
    }

    /// <summary>Writes an event, preceded by its length in four bytes, big-endian.</summary>
    private void WriteFrame(PooledBuffer output, string type, ReadOnlySpan<byte> document)
    {
        _items.Clear();
        _items.Text(EventTypeField, type);
        int mark = _items.BeginMessage(EventObjectField);
        _items.Message(RawField, document);
        _items.EndMessage(mark);
        BinaryPrimitives.WriteInt32BigEndian(output.GetSpan(sizeof(int)), _items.Length);
        output.Advance(sizeof(int));
        Copy(_items.Written, output);
        // Most watches are idle most of the time.
        _items.Release();
        _document.Release();
    }

    private void Drain(PooledBuffer output)
    {
        if (_mode == ListMode.Measuring)
        {
            _measured += _items.Length;
            _items.Clear();
        }
        else if (_mode == ListMode.Streaming)
        {
            _measured -= _items.Length;
            Copy(_items.Written, output);
            _items.Clear();
        }
    }
}
