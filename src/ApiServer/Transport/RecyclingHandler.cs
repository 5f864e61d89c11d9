namespace Keelson.ApiServer.Transport;

/// <summary>
/// Sends requests over new connections once the server's keys have changed: a connection keeps its certificate, and a
/// peer that has dropped the CA refuses its requests.
/// </summary>
/// <param name="keyVersion">Changes with the keys.</param>
internal sealed class RecyclingHandler(Func<int> keyVersion, Func<HttpMessageHandler> create) : HttpMessageHandler
{
    private volatile VersionedPool _pool = new(keyVersion(), new HttpMessageInvoker(create()));

    /// <summary>
    /// A replaced pool is not disposed: requests may be on their way into it, and it closes when idle.
    /// </summary>
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        VersionedPool current = _pool;
        if (keyVersion() is var version && version != current.KeyVersion)
        {
            _pool = current = new VersionedPool(version, new HttpMessageInvoker(create()));
        }

        return current.Http.SendAsync(request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _pool.Http.Dispose();
        }

        base.Dispose(disposing);
    }

    private sealed record VersionedPool(int KeyVersion, HttpMessageInvoker Http);
}
