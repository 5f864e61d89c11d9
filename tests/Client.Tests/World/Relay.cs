namespace Keelson.Client.Tests.World;

/// <summary>
/// A server behind a network that may delay or lose requests on the way, and answers on the way back.
/// </summary>
/// <param name="server">Does what the requests say.</param>
/// <param name="network">Only its <see cref="StoredObjects.OnRequest"/> is used.</param>
internal sealed class Relay(IApiConnection server, StoredObjects network) : IApiConnection
{
    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        await network.OnRequest(request, cancellation);
        ApiDocument response = await server.SendAsync(request, CancellationToken.None);
        await network.OnRequest(request, cancellation);
        return response;
    }

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        server.ListAsync(request, cancellation);

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) => server.WatchAsync(request, cancellation);
}
