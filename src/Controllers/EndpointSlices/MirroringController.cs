using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Controllers.EndpointSlices;

/// <summary>Keeps the slices of services without selectors by <see cref="MirroringPlan"/>.</summary>
internal sealed class MirroringController(Watches watches) : IController
{
    private const string MirrorIndex = "mirror";

    private readonly ILister<Service> _services = watches.Follow<Service>();
    private readonly ILister<Endpoints> _endpoints = watches.Follow<Endpoints>();
    private readonly ILister<EndpointSlice> _slices = FollowSlices(watches);

    public string EventSource => "endpoint-slice-mirroring-controller";

    public Plan PlanFor(ObjectKey key, Moment now) => MirroringPlan.Of(
        _services.Find(key.Namespace, key.Name),
        _endpoints.Find(key.Namespace, key.Name),
        _slices.ByIndex(MirrorIndex, key.ToString()));

    private static ILister<EndpointSlice> FollowSlices(Watches watches)
    {
        watches.Follow<EndpointSlice>(MirroringPlan.OriginsOf);
        return watches.ReadBy<EndpointSlice>(
            MirrorIndex, static slice => MirroringPlan.OriginsOf(slice).Select(static key => key.ToString()));
    }
}
