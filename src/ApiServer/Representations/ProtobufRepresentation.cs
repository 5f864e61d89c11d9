using System.Buffers.Binary;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Protobuf;

namespace Keelson.ApiServer.Representations;

/// <summary>
/// Objects in protobuf, which Kubernetes' own components prefer (apimachinery, runtime/serializer/protobuf). A document
/// begins with its length, so a list is buffered until it is complete. A very long one is sent as JSON if the client
/// accepts that.
/// </summary>
internal sealed class ProtobufRepresentation(MessageSource source) : Representation
{
    private const int ListMetadataField = 1;
    private const int ListItemField = 2;
    private const int EventTypeField = 1;
    private const int EventObjectField = 2;
    private const int RawField = 1;

    private readonly ProtoBuffer _items = new();
    private readonly ProtoBuffer _document = new();
    private ServedKind? _kind;
    private Representation? _activeFallback;

    /// <summary>Used for lists that are too long; null if the client accepts protobuf only.</summary>
    public Representation? Fallback { get; init; }

    /// <summary>The limit of the buffer.</summary>
    public int ListBytesMax { get; init; } = 16 * 1024 * 1024;

    public override string ContentType => _activeFallback?.ContentType ?? MediaRange.Protobuf;

    public override string StreamContentType => $"{MediaRange.Protobuf};stream=watch";

    public override long BufferedBytes => _activeFallback is null ? _items.Length : 0;

    public override void WriteObject(PooledBuffer output, in StoredObject value)
    {
        Copy(Encode(value), output);
        _document.Release();
    }

    public override void BeginList(PooledBuffer output, ServedKind kind)
    {
        _kind = kind;
        _items.Clear();
    }

    public override void WriteItem(PooledBuffer output, in StoredObject value)
    {
        if (_activeFallback is not null)
        {
            _activeFallback.WriteItem(output, value);
            return;
        }

        int mark = _items.BeginMessage(ListItemField);
        source.Write(_items, value);
        _items.EndMessage(mark);
        if (_items.Length > ListBytesMax && Fallback is not null)
        {
            FallBackTo(output, value.Kind, Fallback);
        }
    }

    public override void EndList(PooledBuffer output, ListMetadata facts)
    {
        if (_activeFallback is not null)
        {
            _activeFallback.EndList(output, facts);
            return;
        }

        Invariant.Require(_kind is not null);
        ListMeta.WriteProto(_items, ListMetadataField, facts.ToMetadata());
        TypeMeta type = source.TypeOf(_kind.Description);
        ProtobufDocument.Write(output, type with { Kind = $"{type.Kind}List" }, _items.Written);
        _items.Release();
    }

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value) =>
        WriteFrame(output, type, Encode(value));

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

    /// <summary>Encodes the object as a document of its own.</summary>
    private ReadOnlySpan<byte> Encode(in StoredObject value)
    {
        _items.Clear();
        source.Write(_items, value);
        _document.Clear();
        ProtobufDocument.Write(_document, source.TypeOf(value.Kind.Description), _items.Written);
        return _document.Written;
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
    }

    /// <summary>Converts the buffered items to JSON and continues the list in that format.</summary>
    private void FallBackTo(PooledBuffer output, ServedKind kind, Representation fallback)
    {
        _activeFallback = fallback;
        fallback.BeginList(output, kind);
        var json = new Objects.Json.JsonWriter(output);
        var items = new ProtoObjectReader(_items.Written);
        while (items.Next())
        {
            json.Separate();
            source.CopyTo(json, kind.Description, items.Span());
        }

        _items.Release();
    }
}
