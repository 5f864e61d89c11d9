using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Cloud;

/// <summary>Keeps a cloud's routes as <see cref="CloudRoutePlan"/> says. Idle unless the cloud has routes.</summary>
internal sealed class CloudRouteController : IController
{
    /// <summary>The only key: one call sets all of the cloud's routes.</summary>
    private static readonly ObjectKey All = new("", "routes");

    /// <summary>Upstream's interval. Somebody may have removed a route.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly ICloudRoutes? _cloud;
    private readonly TimeProvider _time;
    private readonly ILister<Node> _nodes;
    private (CloudRoute[] Routes, long At, CloudResult<IReadOnlyDictionary<CloudRoute, string>> Response)? _last;

    public CloudRouteController(Watches watches, ICloudRoutes? cloud, TimeProvider time)
    {
        (_cloud, _time) = (cloud, time);
        _nodes = watches.Follow<Node>(_ => cloud is null ? [] : [All]);
        if (cloud is not null)
        {
            // The last node may have gone while no controller ran.
            watches.Add(All);
        }
    }

    public string EventSource => "route_controller";

    public async ValueTask MeasureAsync(ObjectKey key, ApiClient client, CancellationToken cancellation)
    {
        CloudRoute[] routes = CloudRoutePlan.RoutesOf(_nodes.List());
        if (_last is not var (before, at, _) || !before.SequenceEqual(routes)
            || _time.GetElapsedTime(at) >= Interval / 2)
        {
            var result = await CloudCalls.CallAsync(stop => _cloud!.SetAsync(routes, stop), _time, cancellation);
            _last = (routes, _time.GetTimestamp(), result);
        }
    }

    /// <summary>A cloud that does not respond still has its routes, so no node is marked for that.</summary>
    public Plan PlanFor(ObjectKey key, Moment now)
    {
        (CloudRoute[] routes, _, var result) = _last!.Value;
        Plan plan = result.Value is { } errors ? CloudRoutePlan.Of(_nodes.List(), routes, errors, now) : new Plan
        {
            Events =
                [.. _nodes.List().Take(1)
                    .Select(node => PlannedEvent.Warning(node, "FailedToCreateRoute", result.Error!))],
        };
        return plan with { RequeueAfter = Interval, Size = routes.Length };
    }
}
