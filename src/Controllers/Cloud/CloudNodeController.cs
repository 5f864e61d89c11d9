using System.Collections.Concurrent;
using Keelson.Base;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Cloud;

/// <summary>Looks up each node's machine in the cloud, for <see cref="CloudNodePlan"/>. Idle without a cloud.</summary>
internal sealed class CloudNodeController(Watches watches, ICloudProvider? cloud, TimeProvider time) : IController
{
    private readonly ILister<Node> _nodes = watches.Follow<Node>(node => cloud is null ? [] : [ObjectKey.Of(node)]);
    private readonly ConcurrentDictionary<ObjectKey, (string Uid, long At, CloudResult<CloudMachine?> Result)> _known =
        [];

    public string EventSource => "cloud-node-controller";

    public async ValueTask MeasureAsync(ObjectKey key, ApiClient client, CancellationToken cancellation)
    {
        if (_nodes.Find("", key.Name) is not { } node)
        {
            _known.TryRemove(key, out _);
        }
        else if (!_known.TryGetValue(key, out var last) || last.Uid != node.Metadata.Uid
            || time.GetElapsedTime(last.At) >= RetryDelays.AfterLastingFailure / 2)
        {
            CloudResult<CloudMachine?> result =
                await CloudCalls.CallAsync(stop => cloud!.FindMachineAsync(node, stop), time, cancellation);
            _known[key] = (node.Metadata.Uid, time.GetTimestamp(), result);
        }
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _nodes.Find("", key.Name) is { } node && _known.TryGetValue(key, out var last) && last.Uid == node.Metadata.Uid
            ? CloudNodePlan.Of(node, last.Result)
            : Plan.Nothing;
}
