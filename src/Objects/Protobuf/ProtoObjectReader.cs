using Keelson.Objects.Json;

namespace Keelson.Objects.Protobuf;

/// <summary>
/// Reads a protobuf message into an object. Malformed and too deeply nested messages throw, because then the whole
/// document is unusable.
/// </summary>
internal ref struct ProtoObjectReader
{
    private readonly int _depth;
    private ProtoReader _message;

    public ProtoObjectReader(ReadOnlySpan<byte> message, int depth = 0)
    {
        _message = new ProtoReader(message);
        _depth = depth;
    }

    /// <summary>The field number that <see cref="Next"/> found.</summary>
    public readonly int Field => _message.Field;

    /// <summary>Advances to the next field, whose value must be read or skipped. False at the end.</summary>
    public bool Next() => _message.Next() || (_message.Malformed ? throw Malformed() : false);

    public void Skip() => _message.Skip();

    /// <summary>Whether the current value is a message, text or list without content. It stays unread.</summary>
    public readonly bool IsEmpty()
    {
        ProtoReader copy = _message;
        return copy.WireType == WireType.Length && copy.ReadBytes().IsEmpty;
    }

    public string Text() => StringCache.Of(_message.ReadBytes());

    /// <summary>The value as a slice of the message.</summary>
    public ReadOnlySpan<byte> Span() => _message.ReadBytes();

    public byte[] Bytes() => _message.ReadBytes().ToArray();

    public long Int64() => _message.ReadInt64();

    public int Int32() => _message.ReadInt32();

    public double Double() => BitConverter.UInt64BitsToDouble(_message.ReadFixed64());

    public bool Bool() => _message.ReadBool();

    /// <summary>The current field's value as a message.</summary>
    public ProtoObjectReader Message()
    {
        ReadOnlySpan<byte> message = _message.ReadBytes();
        return _message.Malformed || _depth == JsonObjectReader.DepthMax
            ? throw Malformed()
            : new ProtoObjectReader(message, _depth + 1);
    }

    private static ObjectFormatException Malformed() => new("a protobuf message that is malformed or nested too deep");
}
