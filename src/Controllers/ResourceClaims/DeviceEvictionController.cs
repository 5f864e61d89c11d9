using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Controllers.ResourceClaims;

/// <summary>Reconciles allocated ResourceClaims by <see cref="DeviceEvictionPlan"/>.</summary>
internal sealed class DeviceEvictionController : IController
{
    private const string ByDevice = "device";
    private const string ByTainted = "tainted-device";

    private readonly ILister<ResourceClaim> _claims;
    private readonly ILister<ResourceSlice> _slices;
    private readonly ILister<Pod> _pods;

    public DeviceEvictionController(Watches watches)
    {
        _claims = watches.ReadBy<ResourceClaim>(ByDevice, static claim => DeviceClaims.ResultsOf(claim).Select(IdOf));
        _slices = watches.ReadBy<ResourceSlice>(
            ByTainted, static slice => TaintsOf(slice).Select(static each => each.Id));
        _pods = watches.Read<Pod>().Lister;
        watches.Follow<ResourceClaim>();
        watches.Follow<ResourceSlice>(slice =>
            TaintsOf(slice).SelectMany(each => _claims.ByIndex(ByDevice, each.Id)).Select(ObjectKey.Of));
        watches.Follow<Pod>(static pod => DeviceClaims.HasAny(pod) ? ClaimsOf(pod) : []);
    }

    public string EventSource => "device-taint-eviction-controller";

    public Plan PlanFor(ObjectKey key, Moment now) => _claims.Find(key.Namespace, key.Name) is { } claim
        ? DeviceEvictionPlan.Of(claim, FindTaints, name => _pods.Find(key.Namespace, name), now)
        : Plan.Nothing;

    private static IEnumerable<ObjectKey> ClaimsOf(Pod pod) =>
        DeviceClaims.NamesOf(pod).Select(name => new ObjectKey(pod.Metadata.Namespace, name));

    private static string IdOf(DeviceRequestAllocationResult device) =>
        DeviceClaims.IdOf(device.Driver, device.Pool, device.Device);

    private static IEnumerable<(string Id, DeviceTaint Taint)> TaintsOf(ResourceSlice slice) =>
        from device in slice.Spec.Devices ?? []
        from taint in device.Taints ?? []
        where taint.Effect == "NoExecute"
        select (DeviceClaims.IdOf(slice.Spec.Driver, slice.Spec.Pool.Name, device.Name), taint);

    private IEnumerable<DeviceTaint> FindTaints(DeviceRequestAllocationResult device)
    {
        string id = IdOf(device);
        return _slices.ByIndex(ByTainted, id).SelectMany(TaintsOf)
            .Where(each => each.Id == id).Select(static each => each.Taint);
    }
}
