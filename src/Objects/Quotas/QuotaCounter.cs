using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Objects.Quotas;

/// <summary>
/// <see cref="QuotaUsage"/> in a cluster with device classes. A class's devices can be had by a claim or as an extended
/// resource, so both count against a quota on that resource (kubernetes,
/// pkg/quota/v1/evaluator/core/resource_claims.go).
/// </summary>
internal sealed class QuotaCounter(IEnumerable<DeviceClass> classes)
{
    private const string Requests = "requests.";

    /// <summary>Each class's names as an extended resource, by the name under which claims count its devices.</summary>
    private readonly ILookup<string, string> _extended = (
        from value in classes
        from name in new[] { value.Spec.ExtendedResourceName, DeviceClaims.ClassResourcePrefix + value.Metadata.Name }
        where name is not null
        select (Class: value.Metadata.Name + QuotaUsage.OfDeviceClass, Name: Requests + name))
        .ToLookup(static pair => pair.Class, static pair => pair.Name);

    /// <summary>The pod for whose extended resources a claim says that it was made; null for others.</summary>
    public static MetaV1.OwnerReference? FindPodOf(KubernetesObject value) =>
        value is ResourceClaim
            && value.Metadata.Annotations?.GetValueOrDefault(DeviceClaims.ExtendedAnnotation) == "true"
            ? value.Metadata.OwnerReferences?.Find(
                static owner => owner is { Controller: true, Kind: "Pod", ApiVersion: "v1" })
            : null;

    /// <summary>Whether both pods and claims use a resource.</summary>
    public bool IsShared(string resource) => _extended.Any(names => names.Contains(resource));

    /// <inheritdoc cref="QuotaUsage.Counts"/>
    public bool Counts(KindDescription kind, string resource) => QuotaUsage.Counts(kind, resource)
        || (kind is { Group: "resource.k8s.io", Plural: "resourceclaims" } && IsShared(resource));

    /// <inheritdoc cref="QuotaUsage.Of"/>
    /// <param name="pod">The pod that a claim was made for. What the pod is charged is not charged again.</param>
    public Dictionary<string, Quantity> Of(KubernetesObject value, ResourceQuotaSpec quota, Pod? pod = null)
    {
        Dictionary<string, Quantity> usage = QuotaUsage.Of(value, quota);
        if (value is not ResourceClaim)
        {
            return usage;
        }

        // A pod that has ended is charged nothing, and its claim is about to go.
        Dictionary<string, Quantity> paid = pod is null ? [] : QuotaUsage.Of(new Pod { Spec = pod.Spec }, new());
        foreach (IGrouping<string, Quantity> amounts in (
            from pair in usage from name in _extended[pair.Key] group pair.Value by name).ToList())
        {
            Quantity rest = amounts.Aggregate(QuotaUsage.Add) - paid.GetValueOrDefault(amounts.Key);
            if (rest > default(Quantity))
            {
                usage[amounts.Key] = rest;
            }
        }

        return usage;
    }
}
