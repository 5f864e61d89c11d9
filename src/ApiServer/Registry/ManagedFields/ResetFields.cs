using Keelson.Objects.ManagedFields;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>
/// What a write cannot own because the server discards it (kubernetes, pkg/registry: GetResetFields of each strategy).
/// </summary>
internal static class ResetFields
{
    private static readonly FieldFilter All = FieldFilter.Without();
    private static readonly FieldFilter NoStatus = FieldFilter.Without("status");
    private static readonly FieldFilter NoSpec = FieldFilter.Without("spec");
    private static readonly FieldFilter NoSpecOrMetadata = FieldFilter.Without("spec", "metadata");

    private static readonly Dictionary<(string Kind, string Subresource), FieldFilter> Special = new()
    {
        [("APIService", "status")] = NoSpecOrMetadata,
        [("CertificateSigningRequest", "")] = FieldFilter.Without("spec", "status"),
        [("CertificateSigningRequest", "approval")] = FieldFilter.Without("spec", "status.certificate"),
        [("CertificateSigningRequest", "status")] = FieldFilter.Without("spec", "status.conditions"),
        [("CustomResourceDefinition", "status")] = NoSpecOrMetadata,
        [("Deployment", "status")] = FieldFilter.Without("spec", "metadata.labels"),
        [("FlowSchema", "status")] = NoSpecOrMetadata,
        [("Pod", "status")] = FieldFilter.Without("spec", "metadata.ownerReferences", "metadata.deletionTimestamp"),
        [("ServiceCIDR", "")] = All,
        [("ServiceCIDR", "status")] = All,
        [("Pod", "ephemeralcontainers")] = All,
        [("Pod", "resize")] = All,
        [("PriorityLevelConfiguration", "status")] = NoSpecOrMetadata,
        [("ValidatingAdmissionPolicy", "status")] = NoSpecOrMetadata,
        [("VolumeAttachment", "status")] = NoSpecOrMetadata,
    };

    public static FieldFilter Of(KindDescription kind, string subresource, FeatureSet features) =>
        (kind, subresource) switch
        {
            ({ Custom: not null }, "status") when features.Has(Feature.CustomStatusOwnership) => NoSpecOrMetadata,
            ({ Name: "CustomResourceDefinition" }, "status") when features.Has(Feature.CustomStatusOwnership) => NoSpec,
            ({ Custom: null, Name: "ServiceCIDR" }, "") when features.Has(Feature.ServiceCIDRStatusFieldWiping) =>
                NoStatus,
            _ => Of(kind, subresource),
        };

    /// <summary>As in Kubernetes 1.34.</summary>
    public static FieldFilter Of(KindDescription kind, string subresource) =>
        kind.Custom is null && Special.TryGetValue((kind.Name, subresource), out FieldFilter? special) ? special
        : subresource == "status" ? NoSpec
        : kind.Subresources.Contains("status") ? NoStatus
        : All;
}
