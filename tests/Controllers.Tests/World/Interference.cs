using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.World;

/// <summary>Comes between the controllers and the server, in place of webhooks and aggregated APIs.</summary>
internal sealed class Interference
{
    /// <summary>The reason to refuse a request; null to pass it on.</summary>
    public Func<ApiRequest, Status?> Refuse { get; init; } = static _ => null;

    /// <summary>Sees each list that the server has sent, and may change its items.</summary>
    public Action<ListRequest, IReadOnlyList<KubernetesObject>> Listed { get; init; } = static (_, _) => { };

    public ApiClient Around(ApiClient client) => new(new InterferingConnection(this, client.Connection));

    private sealed class InterferingConnection(Interference interference, IApiConnection inner) : IApiConnection
    {
        public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
            interference.Refuse(request) is { } refusal
                ? Task.FromException<ApiDocument>(new ApiException(refusal))
                : inner.SendAsync(request, cancellation);

        public async Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
        {
            ObjectList<KubernetesObject> list = await inner.ListAsync(request, cancellation);
            interference.Listed(request, list.Items);
            return list;
        }

        public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
            ListRequest request, CancellationToken cancellation) => inner.WatchAsync(request, cancellation);
    }
}
