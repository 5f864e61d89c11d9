using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Objects.Quotas;

/// <summary>
/// The quota usage of objects. Admission and the quota controller share this calculation (kubernetes,
/// pkg/quota/v1/evaluator/core).
/// </summary>
internal static class QuotaUsage
{
    public const string OfDeviceClass = ".deviceclass.resource.k8s.io/devices";

    private const string OfStorageClass = ".storageclass.storage.k8s.io/";
    private const string Claims = "persistentvolumeclaims";
    private const string Storage = "requests.storage";

    private static readonly Quantity One = Quantity.Of(1);

    /// <summary>Whether objects of a kind can use a resource, such as "limits.cpu" or "count/jobs.batch".</summary>
    public static bool Counts(KindDescription kind, string resource) => (kind.Group, kind.Plural) switch
    {
        ("" or "events.k8s.io", "events") => false,
        _ when !kind.IsNamespaced => false,
        _ when resource == CountOf(kind) || resource == OldCountOf(kind) => true,
        ("", "pods") => PodCharges.Counts(resource),
        ("", "services") => resource is "services.nodeports" or "services.loadbalancers",
        ("", Claims) => resource == Storage || resource.EndsWith(OfStorageClass + Storage, StringComparison.Ordinal)
            || resource.EndsWith(OfStorageClass + Claims, StringComparison.Ordinal),
        ("resource.k8s.io", "resourceclaims") => resource.EndsWith(OfDeviceClass, StringComparison.Ordinal),
        _ => false,
    };

    /// <summary>By resource, without amounts of zero; empty if the object is outside of the quota's scopes.</summary>
    /// <param name="value">An object's metadata is enough, except for pods, services and both kinds of claims.</param>
    /// <param name="quota">Only its scopes count.</param>
    public static Dictionary<string, Quantity> Of(KubernetesObject value, ResourceQuotaSpec quota)
    {
        Dictionary<string, Quantity> usage = new(StringComparer.Ordinal);
        foreach ((string resource, Quantity amount) in QuotaScopes.Cover(quota, value) ? PartsOf(value) : [])
        {
            if (!amount.IsZero)
            {
                usage[resource] = Add(usage.GetValueOrDefault(resource), amount);
            }
        }

        return usage;
    }

    /// <summary>A sum that begins at zero takes the notation of its first part: 1Gi and not 1073741824.</summary>
    public static Quantity Add(Quantity sum, Quantity part) => sum.IsZero ? part : sum + part;

    private static string CountOf(KindDescription kind) =>
        kind.Group.Length == 0 ? $"count/{kind.Plural}" : $"count/{kind.Plural}.{kind.Group}";

    /// <summary>"pods" is not among them: it leaves out those that have ended.</summary>
    private static string? OldCountOf(KindDescription kind) => kind is
    {
        Group: "",
        Plural: "configmaps" or Claims or "replicationcontrollers" or "resourcequotas" or "secrets" or "services",
    }
        ? kind.Plural
        : null;

    private static IEnumerable<(string, Quantity)> PartsOf(KubernetesObject value) =>
    [
        (CountOf(value.Kind), One),
        .. OldCountOf(value.Kind) is { } count ? [(count, One)] : Array.Empty<(string, Quantity)>(),
        .. value switch
        {
            Pod pod => PodCharges.Of(pod),
            Service service => PortsOf(service.Spec),
            PersistentVolumeClaim claim => StorageOf(claim),
            ResourceClaim claim => (claim.Spec.Devices.Requests ?? []).SelectMany(DevicesOf),
            _ => [],
        },
    ];

    private static IEnumerable<(string, Quantity)> PortsOf(ServiceSpec spec)
    {
        bool isBalancer = spec.Type == "LoadBalancer";
        int ports = (spec.Ports ?? []).Count(port => spec.Type == "NodePort"
            || (isBalancer && (spec.AllocateLoadBalancerNodePorts != false || port.NodePort != 0)));
        return [("services.nodeports", Quantity.Of(ports)), ("services.loadbalancers", isBalancer ? One : default)];
    }

    /// <summary>If a volume was allocated more than its claim now requests, the allocated size counts.</summary>
    private static IEnumerable<(string, Quantity)> StorageOf(PersistentVolumeClaim claim)
    {
        Quantity asked = claim.Spec.Resources.Requests?.GetValueOrDefault("storage") ?? default;
        Quantity given = claim.Status.AllocatedResources?.GetValueOrDefault("storage") ?? default;
        Quantity size = given > asked ? given : asked;
        if (!size.IsWhole)
        {
            size = Quantity.Of(size.Value, size.Format);
        }

        string? name = claim.Metadata.Annotations?.GetValueOrDefault(WellKnown.BetaClassAnnotation)
            ?? claim.Spec.StorageClassName;
        return string.IsNullOrEmpty(name)
            ? [(Storage, size)]
            : [(Storage, size), (name + OfStorageClass + Storage, size), (name + OfStorageClass + Claims, One)];
    }

    /// <summary>Of alternatives, the largest of each class counts.</summary>
    private static IEnumerable<(string, Quantity)> DevicesOf(DeviceRequest request)
    {
        IEnumerable<(string Class, string Mode, long Count)> choices = request.Exactly is { } exact
            ? [(exact.DeviceClassName, exact.AllocationMode, exact.Count)]
            : (request.FirstAvailable ?? [])
                .Select(static request => (request.DeviceClassName, request.AllocationMode, request.Count));
        return choices.GroupBy(
            static choice => choice.Class, static entry => entry.Mode == "All" ? DeviceClaims.DevicesMax : entry.Count)
            .Select(static counts => (counts.Key + OfDeviceClass, Quantity.Of(counts.Max())));
    }
}
