using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.EndpointSlices;

/// <summary>
/// Publishes for proxies which pods back a service, in slices, so that one pod's change is a small write (kubernetes,
/// staging/src/k8s.io/endpointslice/reconciler.go).
/// </summary>
internal static class EndpointSlicePlan
{
    public const string ManagerLabel = "endpointslice.kubernetes.io/managed-by";
    private const string Manager = "endpointslice-controller.k8s.io";

    /// <param name="service">With a selector.</param>
    /// <param name="pods">The pods that the selector matches and that have addresses.</param>
    /// <param name="slices">The slices that the service controls, or that name it (<see cref="ServicesOf"/>).</param>
    /// <param name="nodeOf">Finds nodes by name.</param>
    /// <param name="trigger">When the change happened that led here; null if nobody knows.</param>
    public static Plan Of(
        Service service,
        IReadOnlyList<Pod> pods,
        IEnumerable<EndpointSlice> slices,
        Func<string, Node?> nodeOf,
        DateTimeOffset? trigger)
    {
        ILookup<bool, EndpointSlice> isOwn =
            slices.Where(IsManaged).ToLookup(slice => OwnerReferences.IsControlledBy(slice, service));
        EndpointSlice[] own = [.. isOwn[true]];
        string[] families = service.Spec.Type == "ExternalName" ? []
            : service.Spec.IpFamilies is { Count: > 0 } named ? [.. named]
            : ["IPv4"];
        List<EndpointSlice> wanted = [];
        foreach (string family in families)
        {
            EndpointSlice[] known = [.. own.Where(slice => slice.AddressType == family)];
            IEnumerable<Target> targets = pods.Select(pod => Target.Of(service, pod, family, nodeOf)).OfType<Target>();
            wanted.AddRange(SlicePacking.Pack(targets, known, () => NewSlice(service, family)));
        }

        Write[] writes = [.. Change(own, wanted, service)];
        foreach (Write write in writes.Where(static write => write is not Write.Delete))
        {
            TriggerTimes.Note(write.Target.Metadata, trigger);
        }

        // Proxies go by the label, so slices that an earlier service of this name has left must go. But the cache may
        // not show yet that it is this service that is leaving them.
        Write[] strays = [.. isOwn[false].Select(static slice => new Write.Delete(slice))];
        return new Plan { Writes = strays.Length == 0 ? writes : [new Write.Confirm(service), .. writes, .. strays] };
    }

    /// <summary>The service that a slice names, if the slice is this controller's.</summary>
    public static IEnumerable<ObjectKey> ServicesOf(EndpointSlice slice) =>
        IsManaged(slice) && slice.Metadata.Labels!.TryGetValue(WellKnown.ServiceNameLabel, out string? name)
            ? [new ObjectKey(slice.Metadata.Namespace, name)]
            : [];

    private static bool IsManaged(EndpointSlice slice) =>
        slice.Metadata.Labels?.GetValueOrDefault(ManagerLabel) == Manager && slice.Metadata.DeletionTimestamp is null;

    private static EndpointSlice NewSlice(Service service, string family) => new()
    {
        AddressType = family,
        Metadata = new ObjectMeta
        {
            GenerateName = $"{service.Metadata.Name}-",
            Namespace = service.Metadata.Namespace,
            OwnerReferences = [OwnerReferences.ReferenceTo(service)],
        },
    };

    /// <summary>Deletions come last, so that no pod is missing in between.</summary>
    private static IEnumerable<Write> Change(EndpointSlice[] before, List<EndpointSlice> after, Service service)
    {
        Dictionary<string, string> labels = LabelsOf(service);
        foreach (EndpointSlice slice in after)
        {
            EndpointSlice? old = Array.Find(before, old => old.Metadata.Uid == slice.Metadata.Uid);
            EndpointSlice copy = slice.Clone();
            copy.Metadata.Labels = new Dictionary<string, string>(labels);
            if (old is null)
            {
                yield return new Write.Create(copy);
            }
            else if (!copy.DeepEquals(old))
            {
                yield return new Write.Update(copy);
            }
        }

        foreach (EndpointSlice old in before.ExceptBy(
            after.Select(static slice => slice.Metadata.Uid), static slice => slice.Metadata.Uid))
        {
            yield return new Write.Delete(old);
        }
    }

    private static Dictionary<string, string> LabelsOf(Service service)
    {
        Dictionary<string, string> labels = new(service.Metadata.Labels ?? [])
        {
            [WellKnown.ServiceNameLabel] = service.Metadata.Name,
            [ManagerLabel] = Manager,
        };
        labels.Remove(WellKnown.HeadlessLabel);
        if (ServicePorts.IsHeadless(service))
        {
            labels[WellKnown.HeadlessLabel] = "";
        }

        return labels;
    }
}
