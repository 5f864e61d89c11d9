using System.Net;

namespace Keelson.ApiServer.Transport;

/// <summary>The body of a client's request, streamed to another server piece by piece.</summary>
internal sealed class ForwardedBody(Stream body) : HttpContent
{
    private const int BlockBytes = 16 * 1024;

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        byte[] block = new byte[BlockBytes];
        int count;
        while ((count = await body.ReadAsync(block, cancellationToken)) > 0)
        {
            await stream.WriteAsync(block.AsMemory(0, count), cancellationToken);
            await stream.FlushAsync(cancellationToken);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }
}
