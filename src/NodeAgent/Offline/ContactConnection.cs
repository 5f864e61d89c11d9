using Keelson.Client;

namespace Keelson.NodeAgent.Offline;

/// <summary>Tells <see cref="MasterContact"/> of the responses that a node gets.</summary>
/// <param name="connect">Returns the connection. A node that starts offline may have no credentials yet.</param>
internal sealed class ContactConnection(MasterContact contact, Func<IApiConnection> connect) : IApiConnection
{
    /// <summary>Requests fail at once while the node is offline, so that no pod waits for their timeouts.</summary>
    public bool FailsFast { get; init; }

    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
        CallAsync(token => connect().SendAsync(request, token), cancellation);

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        CallAsync(token => connect().ListAsync(request, token), cancellation);

    public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, CancellationToken cancellation) => connect().WatchAsync(request, cancellation);

    private Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> send, CancellationToken cancellation) =>
        FailsFast ? contact.CallAsync(send, cancellation) : contact.ObserveAsync(send(cancellation));
}
