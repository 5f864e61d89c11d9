using System.Net;

namespace Keelson.Client.Connections;

/// <summary>A built-in object as the body of a request. It is encoded only if somebody reads the bytes.</summary>
/// <param name="document">A copy is kept: the caller may change it while the request waits or is retried.</param>
internal sealed class DocumentContent(ApiDocument document) : HttpContent, IDocumentContent
{
    public ApiDocument Document { get; } = document.Clone();

    private byte[] Json => field ??= ObjectJson.ToBytes(Document);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
        stream.WriteAsync(Json, cancellationToken).AsTask();

    protected override Task<Stream> CreateContentReadStreamAsync() =>
        Task.FromResult<Stream>(new MemoryStream(Json, writable: false));

    protected override bool TryComputeLength(out long length)
    {
        length = Json.Length;
        return true;
    }
}
