using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.Objects;
using Keelson.Objects.Json;

namespace Keelson.Bench.Scale.Wire;

/// <summary>What Keelson's node agent speaks.</summary>
internal sealed class JsonFormat : WireFormat
{
    public override string MediaType => "application/json";

    public override byte[] Encode(ApiDocument value)
    {
        PooledBuffer buffer = new();
        ObjectJson.Write(new JsonWriter(buffer), value);
        byte[] bytes = buffer.Written.ToArray();
        buffer.Release();
        return bytes;
    }

    public override T Decode<T>(ReadOnlySpan<byte> item) => (T)ObjectJson.Read(T.Definition, item);

    public override long VersionOf(ReadOnlySpan<byte> item) => long.Parse(
        Find(Find(Open(item), "metadata"u8), "resourceVersion"u8).ValueSpan, CultureInfo.InvariantCulture);

    public override (long Version, string Continue) ReadList(ReadOnlySpan<byte> body, Action<ReadOnlySpan<byte>>? each)
    {
        Utf8JsonReader items = Find(Open(body), "items"u8);
        while (each is not null && items.Read() && items.TokenType == JsonTokenType.StartObject)
        {
            int start = (int)items.TokenStartIndex;
            items.Skip();
            each(body[start..(int)items.BytesConsumed]);
        }

        Utf8JsonReader next = Find(Find(Open(body), "metadata"u8), "continue"u8);
        return (VersionOf(body), next.TokenType == JsonTokenType.String ? next.GetString()! : "");
    }

    public override bool TryReadFrame(ref ReadOnlySequence<byte> bytes, out ReadOnlySequence<byte> frame)
    {
        SequenceReader<byte> reader = new(bytes);
        bool isWhole = reader.TryReadTo(out frame, (byte)'\n');
        bytes = reader.UnreadSequence;
        return isWhole;
    }

    /// <summary>Both servers write the object last, so its end is known without reading it.</summary>
    public override ReadOnlySpan<byte> ReadEvent(ReadOnlySpan<byte> frame, out ReadOnlySpan<byte> type)
    {
        type = Find(Open(frame), "type"u8).ValueSpan;
        return frame[(int)Find(Open(frame), "object"u8).TokenStartIndex..frame.LastIndexOf((byte)'}')];
    }

    private static Utf8JsonReader Open(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json);
        reader.Read();
        return reader;
    }

    /// <returns>A reader at the property's value, or at the end of an object that lacks it.</returns>
    private static Utf8JsonReader Find(Utf8JsonReader reader, ReadOnlySpan<byte> name)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals(name))
            {
                reader.Read();
                break;
            }

            reader.Skip();
        }

        return reader;
    }
}
