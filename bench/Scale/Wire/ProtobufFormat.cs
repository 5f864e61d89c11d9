using System.Buffers;
using System.Globalization;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Objects;

namespace Keelson.Bench.Scale.Wire;

/// <summary>What Go's clients speak. Field numbers are those of apimachinery's generated.proto files.</summary>
internal sealed class ProtobufFormat : WireFormat
{
    private const int MagicBytes = 4;
    private const int EnvelopeRaw = 2;
    private const int Metadata = 1;
    private const int ObjectVersion = 6;
    private const int ListItems = 2;
    private const int ListVersion = 2;
    private const int ListContinue = 3;
    private const int EventType = 1;
    private const int EventObject = 2;
    private const int ExtensionRaw = 1;

    public override string MediaType => "application/vnd.kubernetes.protobuf";

    public override byte[] Encode(ApiDocument value)
    {
        ProtoBuffer buffer = new();
        ObjectProtobuf.Write(buffer, value);
        byte[] bytes = buffer.Written.ToArray();
        buffer.Release();
        return bytes;
    }

    public override T Decode<T>(ReadOnlySpan<byte> item) => (T)ObjectProtobuf.Read(T.Definition, Unwrap(item));

    public override long VersionOf(ReadOnlySpan<byte> item) =>
        long.Parse(Find(Find(Unwrap(item), Metadata), ObjectVersion), CultureInfo.InvariantCulture);

    public override (long Version, string Continue) ReadList(ReadOnlySpan<byte> body, Action<ReadOnlySpan<byte>>? each)
    {
        ProtoReader reader = new(Unwrap(body));
        while (each is not null && MoveTo(ref reader, ListItems))
        {
            each(reader.ReadBytes());
        }

        ReadOnlySpan<byte> metadata = Find(Unwrap(body), Metadata);
        return (
            long.Parse(Find(metadata, ListVersion), CultureInfo.InvariantCulture),
            Encoding.UTF8.GetString(Find(metadata, ListContinue)));
    }

    public override bool TryReadFrame(ref ReadOnlySequence<byte> bytes, out ReadOnlySequence<byte> frame)
    {
        SequenceReader<byte> reader = new(bytes);
        frame = default;
        bool isWhole = reader.TryReadBigEndian(out int length) && reader.TryReadExact(length, out frame);
        if (isWhole)
        {
            bytes = reader.UnreadSequence;
        }

        return isWhole;
    }

    public override ReadOnlySpan<byte> ReadEvent(ReadOnlySpan<byte> frame, out ReadOnlySpan<byte> type)
    {
        type = Find(frame, EventType);
        return Find(Find(frame, EventObject), ExtensionRaw);
    }

    /// <summary>The items of a list have no envelope.</summary>
    private static ReadOnlySpan<byte> Unwrap(ReadOnlySpan<byte> item) =>
        ObjectProtobuf.IsProtobuf(item) ? Find(item[MagicBytes..], EnvelopeRaw) : item;

    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> message, int field)
    {
        ProtoReader reader = new(message);
        return MoveTo(ref reader, field) ? reader.ReadBytes() : default;
    }

    private static bool MoveTo(ref ProtoReader reader, int field)
    {
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                return true;
            }

            reader.Skip();
        }

        return false;
    }
}
