namespace Keelson.Client;

/// <summary>Gives a field manager to the writes that name none.</summary>
internal sealed class ManagerConnection(IApiConnection connection, string manager) : IApiConnection
{
    public IApiConnection Inner => connection;

    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) => connection.SendAsync(
        request is { Verb: ApiVerb.Create or ApiVerb.Update or ApiVerb.Patch, FieldManager: "" }
            ? request with { FieldManager = manager }
            : request,
        cancellation);

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        connection.ListAsync(request, cancellation);

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) => connection.WatchAsync(request, cancellation);
}
