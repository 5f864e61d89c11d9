using System.Diagnostics.Metrics;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.EtcdServer.Proxies;

/// <summary>
/// Serves watches. Watches with the same keys, options and user that start at the current revision share one watch at a
/// member, so that many clients cost the member as much as one.
/// </summary>
internal sealed class WatchFeeds : IStreamHandler
{
    private readonly Dictionary<string, WatchFeed> _shared = new(StringComparer.Ordinal);
    private readonly Upstream _upstream;
    private readonly KeyNamespace _keys;
    private readonly CancellationToken _stopping;

    public WatchFeeds(Upstream upstream, KeyNamespace keys, Meter meter, CancellationToken stopping)
    {
        _upstream = upstream;
        _keys = keys;
        _stopping = stopping;
        meter.CreateObservableGauge(
            "etcd_grpc_proxy_watchers_coalescing_total", CountCoalesced, null,
            "Total number of current watchers coalescing");
        CoalescedEvents = meter.CreateCounter<long>(
            "etcd_grpc_proxy_events_coalescing_total", null, "Total number of events coalescing");
    }

    /// <summary>Guards all feeds and the watches of all clients; nothing waits while it is held.</summary>
    public Lock Gate { get; } = new();

    public Counter<long> CoalescedEvents { get; }

    public ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses) =>
        new WatchClient(this, Upstream.OptionsOf(call) with { Timeout = null }).ServeAsync(call, requests, responses);

    /// <summary>The feed for a new watch. Under <see cref="Gate"/>.</summary>
    public WatchFeed Find(WatchCreateRequest wanted, EtcdCallOptions caller)
    {
        var create = new WatchRequest { CreateRequest = new WatchCreateRequest(wanted) { WatchId = 0 } };
        byte[] request = _keys.Enter(WatchFeed.Path, create.ToByteArray());
        // A fragmented watch is not shared, since a client cannot join between two fragments.
        string? name = wanted is { StartRevision: 0, Fragment: false }
            ? $"{Convert.ToBase64String(request)}\n{string.Join('\n', caller.Metadata)}"
            : null;
        if (name is not null && _shared.TryGetValue(name, out WatchFeed? known))
        {
            return known;
        }

        var feed = new WatchFeed(this, name, _upstream.Open(WatchFeed.Path, caller, _stopping));
        if (name is not null)
        {
            _shared[name] = feed;
        }

        _ = Task.Run(() => feed.RunAsync(request, _keys));
        return feed;
    }

    /// <summary>The caller holds <see cref="Gate"/>.</summary>
    public void Forget(string name) => _shared.Remove(name);

    private long CountCoalesced()
    {
        lock (Gate)
        {
            return _shared.Values.Sum(static feed => Math.Max(0, feed.Count - 1));
        }
    }
}
