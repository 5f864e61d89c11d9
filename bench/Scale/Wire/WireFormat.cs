using System.Buffers;
using System.Text;
using Keelson.Objects;

namespace Keelson.Bench.Scale.Wire;

/// <summary>
/// JSON or protobuf. Lists and events are only split into their objects: of most, a node needs just the version.
/// </summary>
internal abstract class WireFormat
{
    public static WireFormat Json { get; } = new JsonFormat();

    public static WireFormat Protobuf { get; } = new ProtobufFormat();

    public abstract string MediaType { get; }

    public static T Parse<T>(string json)
        where T : ApiDocument, IDescribedKind => Json.Decode<T>(Encoding.UTF8.GetBytes(json));

    public abstract byte[] Encode(ApiDocument value);

    /// <param name="item">A response's body, or an object of a list or an event.</param>
    public abstract T Decode<T>(ReadOnlySpan<byte> item)
        where T : ApiDocument, IDescribedKind;

    public abstract long VersionOf(ReadOnlySpan<byte> item);

    /// <returns>The list's resource version, and the token of its next page or an empty string.</returns>
    public abstract (long Version, string Continue) ReadList(ReadOnlySpan<byte> body, Action<ReadOnlySpan<byte>>? each);

    /// <summary>Cuts the first event off a watch's bytes; false if it is incomplete.</summary>
    public abstract bool TryReadFrame(ref ReadOnlySequence<byte> bytes, out ReadOnlySequence<byte> frame);

    /// <returns>The event's object.</returns>
    public abstract ReadOnlySpan<byte> ReadEvent(ReadOnlySpan<byte> frame, out ReadOnlySpan<byte> type);
}
