using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Objects;

/// <summary>
/// How pods and ResourceClaims refer to each other, for the scheduler, the controllers and the nodes
/// (dynamic-resource-allocation, resourceclaim).
/// </summary>
internal static class DeviceClaims
{
    /// <summary>Keeps a claim until its devices are released.</summary>
    public const string Finalizer = "resource.kubernetes.io/delete-protection";

    /// <summary>On a claim from a template: its name in the pod's spec.</summary>
    public const string PodClaimAnnotation = "resource.kubernetes.io/pod-claim-name";

    /// <summary>On the claim that the scheduler makes for a pod's extended resources.</summary>
    public const string ExtendedAnnotation = "resource.kubernetes.io/extended-resource-claim";

    /// <summary>With the name of a DeviceClass, an extended resource that stands for its devices.</summary>
    public const string ClassResourcePrefix = "deviceclass.resource.kubernetes.io/";

    /// <summary>The most devices that a claim can get.</summary>
    public const int DevicesMax = 32;

    /// <summary>A device's name in the whole cluster.</summary>
    public static string IdOf(string driver, string pool, string device) => $"{driver}/{pool}/{device}";

    /// <summary>A name with a domain that is not Kubernetes' own, and that fits into the name of a quota.</summary>
    public static bool IsExtendedResource(string name) => name.Contains('/', StringComparison.Ordinal)
        && !name.Contains("kubernetes.io/", StringComparison.Ordinal)
        && !name.StartsWith("requests.", StringComparison.Ordinal)
        && Names.FaultsOfQualifiedName($"requests.{name}").Count == 0;

    public static bool HasAny(Pod pod) =>
        pod.Spec.ResourceClaims is { Count: > 0 } || pod.Status.ExtendedResourceClaimStatus is not null;

    /// <summary>The names of the claims that the pod names, or that were made for it so far.</summary>
    public static IEnumerable<string> NamesOf(Pod pod) => !HasAny(pod) ? [] : (pod.Spec.ResourceClaims ?? [])
        .Select(entry => FindName(pod, entry))
        .Append(pod.Status.ExtendedResourceClaimStatus?.ResourceClaimName).OfType<string>().Distinct();

    /// <summary>Null if no claim was made from the entry's template, or if the pod needs none.</summary>
    public static string? FindName(Pod pod, PodResourceClaim entry) => entry.ResourceClaimName
        ?? pod.Status.ResourceClaimStatuses?.Find(status => status.Name == entry.Name)?.ResourceClaimName;

    /// <summary>Whether a claim has yet to be made from the entry's template.</summary>
    public static bool IsAwaited(Pod pod, PodResourceClaim entry) => entry.ResourceClaimName is null
        && pod.Status.ResourceClaimStatuses?.Exists(status => status.Name == entry.Name) != true;

    /// <summary>The uid of the pod that the claim was made for; null if it stands alone.</summary>
    public static string? OwnerOf(ResourceClaim claim) => claim.Metadata.OwnerReferences?
        .Find(static owner => owner is { Controller: true, ApiVersion: "v1", Kind: "Pod" })?.Uid;

    /// <summary>Null if the claim was made for the pod.</summary>
    public static string? FaultOfGenerated(Pod pod, ResourceClaim claim) => OwnerOf(claim) == pod.Metadata.Uid ? null
        : $"ResourceClaim {claim.Metadata.Namespace}/{claim.Metadata.Name} was not created for pod "
            + $"{pod.Metadata.Namespace}/{pod.Metadata.Name} (pod is not owner)";

    public static bool IsReservedFor(ResourceClaim claim, Pod pod) =>
        claim.Status.ReservedFor?.Exists(user => user.Uid == pod.Metadata.Uid) == true;

    public static ResourceClaimConsumerReference ConsumerOf(Pod pod) =>
        new() { Resource = "pods", Name = pod.Metadata.Name, Uid = pod.Metadata.Uid };

    public static IReadOnlyList<DeviceRequestAllocationResult> ResultsOf(ResourceClaim claim) =>
        claim.Status.Allocation?.Devices.Results ?? [];

    /// <summary>"gpu" of both "gpu" and "gpu/large".</summary>
    public static string BaseRequestOf(string request) => request.Split('/')[0];

    public static bool Tolerates(DeviceToleration toleration, DeviceTaint taint) =>
        (toleration.Effect.Length == 0 || toleration.Effect == taint.Effect)
        && (toleration.Key.Length == 0 || toleration.Key == taint.Key)
        && (toleration.Operator == "Exists" || toleration.Value == taint.Value);
}
