using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Client.Connections;

/// <summary>Reads the events of a watch, a line of JSON each.</summary>
internal static class WatchDecoder
{
    /// <exception cref="ApiException">The server ended the watch with an error.</exception>
    /// <exception cref="IOException">The stream ended within an event.</exception>
    public static async IAsyncEnumerable<WatchEvent<KubernetesObject>> ReadAsync(
        ListRequest request, Stream stream, [EnumeratorCancellation] CancellationToken cancellation)
    {
        PipeReader reader = PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true));
        while (true)
        {
            ReadResult read = await reader.ReadAsync(cancellation);
            ReadOnlySequence<byte> buffer = read.Buffer;
            while (buffer.PositionOf((byte)'\n') is { } end)
            {
                yield return Decode(request, buffer.Slice(0, end));
                buffer = buffer.Slice(buffer.GetPosition(1, end));
            }

            if (read.IsCompleted)
            {
                await reader.CompleteAsync();
                if (!buffer.IsEmpty)
                {
                    throw new IOException("the watch ended within an event");
                }

                yield break;
            }

            reader.AdvanceTo(buffer.Start, buffer.End);
        }
    }

    private static WatchEvent<KubernetesObject> Decode(ListRequest request, ReadOnlySequence<byte> line)
    {
        PooledBuffer? joined = line.IsSingleSegment ? null : Join(line);
        (string type, ApiDocument value, UndecodableObject? undecodable) =
            TolerantDecoder.ReadEvent(request.Kind, joined is null ? line.FirstSpan : joined.Written, request.Decoding);
        joined?.Release();
        return value is Status error
            ? throw new ApiException(error)
            : new WatchEvent<KubernetesObject>(TypeOf(type), (KubernetesObject)value) { Undecodable = undecodable };
    }

    private static PooledBuffer Join(ReadOnlySequence<byte> line)
    {
        var joined = new PooledBuffer();
        line.CopyTo(joined.GetSpan((int)line.Length));
        joined.Advance((int)line.Length);
        return joined;
    }

    private static WatchEventType TypeOf(string text) => text switch
    {
        "ADDED" => WatchEventType.Added,
        "MODIFIED" => WatchEventType.Modified,
        "DELETED" => WatchEventType.Deleted,
        "BOOKMARK" => WatchEventType.Bookmark,
        _ => throw new ObjectFormatException($"expected ADDED, MODIFIED, DELETED, BOOKMARK or ERROR, found {text}"),
    };
}
