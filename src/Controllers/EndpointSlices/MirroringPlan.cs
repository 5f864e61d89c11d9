using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;
using EndpointPort = Keelson.Objects.DiscoveryV1.EndpointPort;

namespace Keelson.Controllers.EndpointSlices;

/// <summary>
/// Copies Endpoints that people or their programs write into slices, which are all that proxies read (kubernetes,
/// pkg/controller/endpointslicemirroring).
/// </summary>
internal static class MirroringPlan
{
    private const string Manager = "endpointslicemirroring-controller.k8s.io";
    private const string SkipLabel = "endpointslice.kubernetes.io/skip-mirror";

    /// <summary>Endpoints with this annotation are leader election locks, and change all the time.</summary>
    private const string LeaderAnnotation = "control-plane.alpha.kubernetes.io/leader";

    /// <summary>What one slice may have.</summary>
    private const int AddressesMax = 1000;

    private static readonly string[] OwnAnnotations =
        [WellKnown.TriggerTimeAnnotation, WellKnown.LastAppliedAnnotation];

    /// <summary>The Endpoints that a slice mirrors, if it does.</summary>
    public static IEnumerable<ObjectKey> OriginsOf(EndpointSlice slice) =>
        slice.Metadata.Labels is { } labels && labels.GetValueOrDefault(EndpointSlicePlan.ManagerLabel) == Manager
        && labels.TryGetValue(WellKnown.ServiceNameLabel, out string? name)
            ? [new ObjectKey(slice.Metadata.Namespace, name)]
            : [];

    /// <param name="service">Null if there is none.</param>
    /// <param name="endpoints">The Endpoints of the same name; null if there are none.</param>
    /// <param name="slices">The slices that mirror the Endpoints.</param>
    public static Plan Of(Service? service, Endpoints? endpoints, IEnumerable<EndpointSlice> slices)
    {
        List<EndpointSlice> left = [.. slices.Where(static slice => slice.Metadata.DeletionTimestamp is null)];
        if (service is null or { Spec.Selector.Count: > 0 } || endpoints is null
            || endpoints.Metadata.Labels?.GetValueOrDefault(SkipLabel) == "true"
            || endpoints.Metadata.Annotations?.ContainsKey(LeaderAnnotation) == true)
        {
            return new Plan { Writes = [.. left.Select(static slice => new Write.Delete(slice))] };
        }

        EndpointSubset[] subsets = [.. EndpointSubsets.Repack(endpoints.Subsets ?? [])];
        List<Write> writes = [.. Change(endpoints, [.. subsets.SelectMany(SlicesOf)], left)];
        int skipped = subsets.Sum(static subset => Math.Max(0, EndpointsOf(subset).Count() - AddressesMax));
        return new Plan
        {
            Writes = [.. writes, .. left.Select(static slice => new Write.Delete(slice))],
            Events = skipped == 0 || writes.Count == 0 ? [] :
            [
                PlannedEvent.Warning(
                    endpoints,
                    "TooManyAddressesToMirror",
                    $"A max of {AddressesMax} addresses can be mirrored to EndpointSlices per Endpoints subset. "
                    + $"{skipped} addresses were skipped"),
            ],
        };
    }

    /// <summary>Takes the slices that stay out of <paramref name="left"/>, first those whose ports fit.</summary>
    private static IEnumerable<Write> Change(Endpoints endpoints, EndpointSlice[] wanted, List<EndpointSlice> left)
    {
        EndpointSlice? Take(EndpointSlice slice, bool needsPorts) => left.Find(old =>
            old.AddressType == slice.AddressType
            && (!needsPorts || SlicePacking.KeyOf(old.Ports ?? []) == SlicePacking.KeyOf(slice.Ports!))) is { } found
            && left.Remove(found) ? found : null;
        EndpointSlice?[] same = Array.ConvertAll(wanted, slice => Take(slice, needsPorts: true));
        foreach ((EndpointSlice slice, EndpointSlice? match) in wanted.Zip(same))
        {
            EndpointSlice? old = match ?? Take(slice, needsPorts: false);
            slice.Metadata = Describe(endpoints, old?.Clone().Metadata);
            if (old is null ? endpoints.Metadata.DeletionTimestamp is null : !slice.DeepEquals(old))
            {
                yield return old is null ? new Write.Create(slice) : new Write.Update(slice);
            }
        }
    }

    private static ObjectMeta Describe(Endpoints endpoints, ObjectMeta? metadata)
    {
        ObjectMeta origin = endpoints.Metadata;
        metadata ??= new ObjectMeta { GenerateName = $"{origin.Name}-", Namespace = origin.Namespace };
        metadata.OwnerReferences = [OwnerReferences.ReferenceTo(endpoints)];
        metadata.Labels = new Dictionary<string, string>(origin.Labels ?? [])
        {
            [WellKnown.ServiceNameLabel] = origin.Name,
            [EndpointSlicePlan.ManagerLabel] = Manager,
        };
        metadata.Annotations = origin.Annotations?.ExceptBy(OwnAnnotations, static pair => pair.Key).ToDictionary();
        return metadata;
    }

    /// <summary>One slice for each family of addresses.</summary>
    private static IEnumerable<EndpointSlice> SlicesOf(EndpointSubset subset) => EndpointsOf(subset).Take(AddressesMax)
        .GroupBy(static endpoint => endpoint.Addresses![0].Contains(':') ? "IPv6" : "IPv4")
        .Select(family => new EndpointSlice
        {
            AddressType = family.Key,
            Endpoints = [.. family],
            Ports = subset.Ports!.ConvertAll(static port => new EndpointPort
            {
                Name = port.Name,
                Port = port.Port,
                Protocol = port.Protocol,
                AppProtocol = port.AppProtocol,
            }),
        });

    private static IEnumerable<Endpoint> EndpointsOf(EndpointSubset subset) =>
        subset.Addresses!.Select(static address => EndpointOf(address, isReady: true))
            .Concat(subset.NotReadyAddresses!.Select(static address => EndpointOf(address, isReady: false)));

    private static Endpoint EndpointOf(EndpointAddress address, bool isReady) => new()
    {
        Addresses = [NetworkAddress.Canonicalize(address.Ip)],
        Conditions = new EndpointConditions { Ready = isReady },
        Hostname = address.Hostname.Length > 0 ? address.Hostname : null,
        NodeName = address.NodeName,
        TargetRef = address.TargetRef,
    };
}
