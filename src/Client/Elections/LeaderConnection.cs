namespace Keelson.Client.Elections;

/// <summary>
/// The connection of a leader, with fencing. A process can be paused for a minute between a decision and its write, and
/// lose its lease meanwhile. So each write names the term in which it was decided, and the server can refuse it.
/// </summary>
internal sealed class LeaderConnection(IApiConnection connection, LeaderElector elector) : IApiConnection
{
    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
        connection.SendAsync(
            request.Verb == ApiVerb.Get ? request : request with { Term = elector.Term }, cancellation);

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        connection.ListAsync(request, cancellation);

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) => connection.WatchAsync(request, cancellation);
}
