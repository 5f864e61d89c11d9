using System.Diagnostics;
using System.Net.Security;
using Keelson.Base.Net;

namespace Keelson.Remote.Calls;

/// <summary>Reads a server's sizes from <c>/metrics</c> at its client address, which needs no user.</summary>
internal sealed class SizeMetrics(Uri address, RemoteStoreOptions options)
{
    private const int PageBytesMax = 16 << 20;

    /// <summary>The page is large, and a quota seldom changes.</summary>
    private static readonly TimeSpan QuotaAgeMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private volatile FetchedSizes? _latest;

    /// <param name="needsUse">Whether the bytes in use are wanted too. Otherwise they may be old.</param>
    public async ValueTask<ServerSizes> ReadAsync(bool needsUse)
    {
        FetchedSizes? latest = _latest;
        if (latest is not null && Stopwatch.GetElapsedTime(latest.At) < QuotaAgeMax && !(needsUse && latest.HasPage))
        {
            return latest.Sizes;
        }

        ServerSizes? read = await FetchAsync();
        // A failure says nothing against the quota that is known.
        ServerSizes sizes = read ?? new ServerSizes(UsedBytes: null, latest?.Sizes.QuotaBytes);
        _latest = new FetchedSizes(Stopwatch.GetTimestamp(), read is not null, sizes);
        return sizes;
    }

    private async Task<ServerSizes?> FetchAsync()
    {
        // On its client port, etcd takes HTTP/2 without TLS for gRPC.
        using SocketsHttpHandler handler =
            new ServerDialer(options).CreateHandler(address, SslApplicationProtocol.Http11);
        using var client = new HttpClient(handler, disposeHandler: false)
        {
            Timeout = Patience,
            MaxResponseContentBufferSize = PageBytesMax,
        };
        try
        {
            var page = new Uri(StoreDialer.ToHttp(address), "/metrics");
            return ServerSizes.FromMetrics(await client.GetStringAsync(page));
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            // A server may have its pages at another address, and a proxy may pass on only gRPC.
            return null;
        }
    }

    private sealed record FetchedSizes(long At, bool HasPage, ServerSizes Sizes);
}
