using System.Collections.Concurrent;
using Keelson.Bench.Scale.Clients;
using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>A node as the API server sees it.</summary>
/// <param name="network">The connection of its service proxy.</param>
internal sealed class PlayedNode(NodeContext node, ApiSession network)
{
    private const string OwnPods = $"/api/v1/pods?fieldSelector=spec.nodeName%3D{NodeProfile.OwnName}";

    private readonly Heartbeat _heartbeat = new(node);
    private readonly SourceWatches _sources = new(node);
    private readonly ConcurrentDictionary<string, PlayedPod> _pods = new();
    private int _addresses;

    /// <summary>Returns when the node is registered and has listed all that it watches.</summary>
    public async Task JoinAsync()
    {
        await _heartbeat.RegisterAsync();
        node.Scope.Start(_heartbeat.RunAsync);
        node.Scope.Start(CountMinutesAsync);
        List<WatchLoop> watches =
        [
            new(node.Session, Own(OwnPods)) { OnObject = OnPod, StartsConsistent = node.Profile.ListsPodsConsistently },
            new(node.Session, Own(NodeProfile.OwnNode)) { OnObject = OnNode },
            .. node.Profile.Watches.Select(path => new WatchLoop(node.Session, Own(path))),
            .. node.Profile.NetworkWatches.Select(path => new WatchLoop(network, Own(path))),
        ];
        watches.ForEach(watch => node.Scope.Start(() => watch.RunAsync(node.Stop)));
        await Task.WhenAll(watches.Select(static watch => watch.Synced)).WaitAsync(node.Stop);
    }

    private async Task CountMinutesAsync()
    {
        using PeriodicTimer timer = new(TimeSpan.FromMinutes(1));
        while (await timer.WaitForNextTickAsync(node.Stop))
        {
            foreach ((_, PlayedPod pod) in _pods)
            {
                pod.PassMinute();
            }
        }
    }

    private string Own(string path) => path.Replace(NodeProfile.OwnName, node.Name, StringComparison.Ordinal);

    private void OnNode(ReadOnlySpan<byte> item) => _heartbeat.Observe(node.Session.Format.Decode<Node>(item));

    private void OnPod(ReadOnlySpan<byte> item)
    {
        Pod pod = node.Session.Format.Decode<Pod>(item);
        if (!_pods.TryGetValue(pod.Metadata.Uid, out PlayedPod? played) && pod.Status.StartTime is null)
        {
            string address = $"10.{128 + (node.Number / 256)}.{node.Number % 256}.{2 + (_addresses++ % 250)}";
            played = new PlayedPod(node, _sources, pod, address);
            Start(pod.Metadata.Uid, played);
        }

        if (pod.Metadata.DeletionTimestamp is not null)
        {
            played?.Terminate(pod);
        }
    }

    private void Start(string uid, PlayedPod pod)
    {
        _pods[uid] = pod;
        node.Pods.OnNodes.Add();
        node.Scope.Start(async () =>
        {
            await pod.RunAsync();
            _pods.TryRemove(uid, out _);
            node.Pods.OnNodes.Add(-1);
        });
    }
}
