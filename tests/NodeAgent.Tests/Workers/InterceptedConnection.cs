using Keelson.Client;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Lets a test act, or throw, before each request for a single object.</summary>
internal sealed class InterceptedConnection(IApiConnection connection, Func<ApiRequest, Task> before) : IApiConnection
{
    public Func<ObjectList<KubernetesObject>, ObjectList<KubernetesObject>> ChangeList { get; init; } = list => list;

    public bool RefusesWatches { get; init; }

    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        await before(request);
        return await connection.SendAsync(request, cancellation);
    }

    public async Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        ChangeList(await connection.ListAsync(request, cancellation));

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) =>
        RefusesWatches ? throw new HttpRequestException("refused") : connection.WatchAsync(request, cancellation);
}
