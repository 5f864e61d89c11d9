namespace Keelson.Client;

/// <summary>For callers that read at most the metadata of what their writes return.</summary>
internal sealed class MetadataReplyConnection(IApiConnection connection) : IApiConnection
{
    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) => connection.SendAsync(
        request.Verb == ApiVerb.Get ? request : request with { IgnoresResponse = true }, cancellation);

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        connection.ListAsync(request, cancellation);

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) => connection.WatchAsync(request, cancellation);
}
