using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Warnings;

/// <summary>
/// Warnings about fields without effect for the service's type (kubernetes, pkg/api/service/warnings.go).
/// </summary>
internal static class ServiceWarnings
{
    private static readonly FieldPath Spec = FieldPath.Of("spec");

    public static IEnumerable<string> Of(Service service)
    {
        ServiceSpec spec = service.Spec;
        bool isHeadless = spec is { Type: "ClusterIP", ClusterIP: "None" };
        bool isExternalName = spec.Type == "ExternalName";
        bool hasAddresses = spec.ExternalIPs is { Count: > 0 };
        (bool IsSo, string Text)[] ignored =
        [
            (service.Metadata.Annotations?.ContainsKey(WellKnown.TopologyHintsAnnotation) == true,
                $"annotation {WellKnown.TopologyHintsAnnotation} is deprecated, "
                + $"please use {WellKnown.TopologyModeAnnotation} instead"),
            (isHeadless && spec.LoadBalancerIP.Length > 0, "spec.loadBalancerIP is ignored for headless services"),
            (isHeadless && hasAddresses, "spec.externalIPs is ignored for headless services"),
            (isHeadless && spec.SessionAffinity != "None", "spec.SessionAffinity is ignored for headless services"),
            (isExternalName && hasAddresses, "spec.externalIPs is ignored when spec.type is \"ExternalName\""),
            (!isExternalName && spec.ExternalName.Length > 0,
                "spec.externalName is ignored when spec.type is not \"ExternalName\""),
        ];
        return
        [
            .. ignored.Where(static entry => entry.IsSo).Select(static entry => entry.Text),
            .. isHeadless ? [] : AddressWarnings.Of(spec.ClusterIPs, Spec.Child("clusterIPs")),
            .. AddressWarnings.Of(spec.ExternalIPs, Spec.Child("externalIPs")),
            .. AddressWarnings.Of(spec.LoadBalancerIP, Spec.Child("loadBalancerIP")),
            .. AddressWarnings.OfRanges(spec.LoadBalancerSourceRanges, Spec.Child("loadBalancerSourceRanges")),
        ];
    }
}
