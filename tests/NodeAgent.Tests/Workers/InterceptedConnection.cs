using Keelson.Client;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Lets a test act, or throw, before each request for a single object.</summary>
internal sealed class InterceptedConnection(IApiConnection connection, Func<ApiRequest, Task> before) : IApiConnection
{
    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        await before(request);
        return await connection.SendAsync(request, cancellation);
    }

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        connection.ListAsync(request, cancellation);

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) => connection.WatchAsync(request, cancellation);
}
