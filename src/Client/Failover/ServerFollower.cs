using System.Net;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Client.Failover;

/// <summary>Learns a cluster's API servers from the endpoints of the Service kubernetes.</summary>
/// <param name="options">Has the server list that is updated.</param>
/// <param name="client">May get those endpoints, as every node may.</param>
public sealed class ServerFollower(ClientOptions options, ApiClient client)
{
    private const string ServiceNamespace = "default";
    private const string Name = "kubernetes";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The client that watches endpoint slices; null for the main one. If it is allowed to, a new server is known at
    /// once instead of within ten seconds.
    /// </summary>
    public ApiClient? Watcher { get; init; }

    /// <summary>Is called when <see cref="ApiServers.Learned"/> has changed, to keep it for the next start.</summary>
    public Action Changed { get; init; } = static () => { };

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        bool mayWatch = true;
        while (true)
        {
            Task delay = Task.Delay(Period, options.Time, cancellation);
            try
            {
                mayWatch = mayWatch && await TryWatchAsync(cancellation);
                if (!mayWatch)
                {
                    Endpoints? endpoints = await client.FindAsync<Endpoints>(ServiceNamespace, Name, cancellation);
                    Learn(ServersOf(endpoints), endpoints?.Metadata);
                }
            }
            catch (Exception exception) when (exception is ApiException or HttpRequestException or IOException)
            {
                // The connection already logs when no server responds.
                if (exception is ApiException { Code: < 500 })
                {
                    options.Logger.ServersUnknown(exception.Message);
                }
            }

            await delay;
        }
    }

    internal static IEnumerable<IPEndPoint> ServersOf(Endpoints? endpoints) =>
        from subset in endpoints?.Subsets ?? []
        from port in subset.Ports ?? []
        from address in subset.Addresses ?? []
        from server in ServerAt(address.Ip, port.Port)
        select server;

    private static IEnumerable<IPEndPoint> ServersOf(EndpointSlice slice) =>
        from port in slice.Ports ?? []
        from endpoint in slice.Endpoints ?? []
        from address in endpoint.Addresses ?? []
        from server in ServerAt(address, port.Port ?? 0)
        select server;

    private static IPEndPoint[] ServerAt(string address, int port) =>
        IPText.TryParse(address, out IPAddress? parsed) && port is > 0 and <= IPEndPoint.MaxPort
            ? [new IPEndPoint(parsed, port)]
            : [];

    /// <returns>False if the user may not watch the EndpointSlices.</returns>
    private async Task<bool> TryWatchAsync(CancellationToken cancellation)
    {
        try
        {
            await foreach (WatchEvent<EndpointSlice> next in (Watcher ?? client).WatchAsync<EndpointSlice>(
                ServiceNamespace, new ListOptions { FieldSelector = $"metadata.name={Name}" }, cancellation))
            {
                Learn(ServersOf(next.Object), next.Object.Metadata);
            }

            return true;
        }
        catch (ApiException exception) when (exception.Code == (int)HttpStatusCode.Forbidden)
        {
            return false;
        }
    }

    private void Learn(IEnumerable<IPEndPoint> servers, ObjectMeta? metadata)
    {
        if (options.Servers.Follow([.. servers], PublicAddresses.Read(metadata)))
        {
            Changed();
        }
    }
}
