using System.Collections.Concurrent;
using Keelson.Base;
using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Cloud;

/// <summary>
/// Calls the cloud to sync the load balancer of each service, and again when the service or the nodes change. Idle
/// unless the cloud has load balancers.
/// </summary>
internal sealed class CloudBalancerController : IController
{
    /// <summary>As upstream (cloud-provider, controllers/service/controller.go).</summary>
    private static readonly ExponentialBackoff Backoff = new(RetryDelays.AfterLastingFailure, TimeSpan.FromMinutes(5));

    private readonly ICloudBalancers? _cloud;
    private readonly TimeProvider _time;
    private readonly ILister<Service> _services;
    private readonly ILister<Node> _nodes;
    private readonly ConcurrentDictionary<ObjectKey, BalancerCall> _calls = [];

    public CloudBalancerController(Watches watches, ICloudBalancers? cloud, TimeProvider time)
    {
        (_cloud, _time) = (cloud, time);
        _services = watches.Follow<Service>(service =>
            cloud is not null && (CloudBalancerPlan.Wants(service) || CloudBalancerPlan.MayHave(service))
                ? [ObjectKey.Of(service)]
                : []);
        _nodes = cloud is null ? watches.Read<Node>().Lister : watches.FollowFields<Node>(
            static node => [CloudBalancerPlan.IsBackend(node), Describe(node)], () => _calls.Keys);
    }

    public async ValueTask MeasureAsync(ObjectKey key, ApiClient client, CancellationToken cancellation)
    {
        Service? service = _services.Find(key.Namespace, key.Name);
        BalancerCall? last = _calls.GetValueOrDefault(key);
        if (last is { Result.Value: not [] } && service?.Metadata.Uid != last.Service.Metadata.Uid)
        {
            // Somebody removed the finalizer.
            await CloudCalls.CallAsync(stop => DeleteAsync(last.Service, stop), _time, cancellation);
        }

        if (service is null || !(CloudBalancerPlan.Wants(service) || CloudBalancerPlan.MayHave(service)))
        {
            _calls.TryRemove(key, out _);
            return;
        }

        // From here on, a change of the nodes requeues this key.
        if (last?.Service.Metadata.Uid != service.Metadata.Uid)
        {
            last = new BalancerCall(service, [], null);
        }

        _calls[key] = last;
        Node[] nodes =
        [
            .. _nodes.List().Where(CloudBalancerPlan.IsBackend)
                .OrderBy(static node => node.Metadata.Name, StringComparer.Ordinal),
        ];
        var next = new BalancerCall(service, [.. nodes.Select(Describe)], null);
        _calls[key] = !CloudBalancerPlan.MayHave(service) ? next
            : last.Result is { } known && last.IsLike(next) && (known.Error is null || Wait(last) > TimeSpan.Zero)
                ? last with { Service = service }
            : await CallAsync(next with { Failures = last.Failures }, nodes, cancellation);
    }

    public Plan PlanFor(ObjectKey key, Moment now) => !_calls.TryGetValue(key, out BalancerCall? call) ? Plan.Nothing
        : CloudBalancerPlan.Of(call.Service, call.Result) with
        {
            RequeueAfter = call.Failures > 0 ? Wait(call) : null,
            Size = call.Nodes.Length,
        };

    /// <summary>What a balancer knows of a node.</summary>
    private static string Describe(Node node) => string.Join(
        ' ',
        [node.Metadata.Name, node.Spec.ProviderID, .. (node.Status.Addresses ?? [])
            .Select(static address => address.Address)]);

    private async Task<BalancerCall> CallAsync(BalancerCall call, Node[] nodes, CancellationToken cancellation)
    {
        CloudResult<IReadOnlyList<LoadBalancerIngress>> result = await CloudCalls.CallAsync(
            stop => CloudBalancerPlan.Wants(call.Service)
                ? _cloud!.EnsureAsync(call.Service, nodes, stop)
                : DeleteAsync(call.Service, stop),
            _time,
            cancellation);
        return call with
        {
            Result = result,
            At = _time.GetTimestamp(),
            Failures = result.Error is null ? 0 : call.Failures + 1,
        };
    }

    private async Task<IReadOnlyList<LoadBalancerIngress>> DeleteAsync(Service service, CancellationToken cancellation)
    {
        await _cloud!.DeleteAsync(service, cancellation);
        return [];
    }

    /// <summary>The time until a failed call is retried, with exponential backoff.</summary>
    private TimeSpan Wait(BalancerCall failed)
    {
        double delay = Backoff.AfterFailures(failed.Failures).TotalSeconds;
        return TimeSpan.FromSeconds(Math.Max(0, delay - _time.GetElapsedTime(failed.At).TotalSeconds));
    }

    /// <summary>
    /// The last call to the cloud for a service, and its result; the result is null if no call was made.
    /// </summary>
    private sealed record BalancerCall(
        Service Service, string[] Nodes, CloudResult<IReadOnlyList<LoadBalancerIngress>>? Result)
    {
        public long At { get; init; }

        /// <summary>Consecutive failures.</summary>
        public int Failures { get; init; }

        /// <summary>Clouds take their settings from annotations.</summary>
        public bool IsLike(BalancerCall other) =>
            Nodes.SequenceEqual(other.Nodes) && Service.Spec.DeepEquals(other.Service.Spec)
            && CloudBalancerPlan.Wants(Service) == CloudBalancerPlan.Wants(other.Service)
            && new ObjectMeta { Annotations = Service.Metadata.Annotations }
                .DeepEquals(new ObjectMeta { Annotations = other.Service.Metadata.Annotations });
    }
}
