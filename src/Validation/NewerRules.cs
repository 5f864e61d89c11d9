namespace Keelson.Validation;

/// <summary>
/// The errors that Kubernetes 1.34 finds and Keelson 0.3 did not. In a cluster from that time they are only warnings.
/// A rule that is added for a field of 1.34 needs a row here; `make compare RELEASE=…` finds those that are missing.
/// </summary>
internal static class NewerRules
{
    /// <summary>Begins the error for a number that is beyond the format in its schema.</summary>
    public const string RangeError = "Checked value must be of type";

    /// <summary>
    /// A part of each; an empty one matches everything. A field has no indexes, unless it ends with the bracket of one.
    /// </summary>
    private static readonly (string Kind, string Field, string Message)[] Rows =
    [
        ("", "metadata.managedFields.", ""),
        ("", "metadata.selfLink", "cannot be set"),
        ("", "metadata.deletionTimestamp", "cannot be set"),
        ("", "metadata.deletionGracePeriodSeconds", "cannot be set"),
        ("", "metadata.managedFields", "cannot be set"),
        ("", "metadata.finalizers", "neither a standard finalizer"),

        // Only empty lists were accepted, but the message is the same for others. Nothing reads them in a template.
        ("", "metadata.ownerReferences", "cannot be set"),
        ("", "metadata.finalizers", "cannot be set"),

        // Pods and their templates.
        ("", "metadata.annotations", "scheduler.alpha.kubernetes.io/tolerations"),
        ("", "annotations.scheduler.alpha.kubernetes.io/tolerations", ""),
        ("", "securityContext.seLinuxChangePolicy", "\"MountOption\""),
        ("", "resources.claims", "Required value"),
        ("", "resizePolicy", "Required value"),
        ("", "resizePolicy", "\"RestartContainer\""),
        ("", "resizePolicy.restartPolicy", "non-sidecar initContainers"),
        ("", "resourceFieldRef.resource", "Required value"),
        ("Pod", "status.nominatedNodeName", "already bound"),
        ("Pod", "spec.ephemeralContainers.", "Unsupported value"),
        ("", "volumeMounts.mountPropagation", "Unsupported value"),
        ("", "volumeMounts.recursiveReadOnly", "Unsupported value"),

        ("AccessReview", "spec.resourceAttributes.fieldSelector", ""),
        ("AccessReview", "spec.resourceAttributes.labelSelector", ""),
        ("APIService", "spec.service.port", ""),
        ("APIService", "status.conditions", ""),
        ("CertificateSigningRequest", "spec.request", "asn1:"),
        ("CertificateSigningRequest", "spec.request", "verification"),
        ("CertificateSigningRequest", "spec.request", "cannot verify"),
        ("CertificateSigningRequest", "spec.signerName", "253 bytes"),
        ("CertificateSigningRequest", "status.certificate", "<certificate data>"),
        ("CertificateSigningRequest", "status.conditions", "Required value"),
        ("CertificateSigningRequest", "status.conditions.status", "\"Unknown\""),
        ("CSIDriver", "tokenRequests.expirationSeconds", "2^32"),
        ("CustomResourceDefinition", "metadata.generateName", "spec.names.plural"),
        ("CustomResourceDefinition", "openAPIV3Schema.default.", ""),
        ("CustomResourceDefinition", "default", "must result in valid metadata"),
        ("CustomResourceDefinition", "selectableFields.jsonPath", "unexpected end"),
        ("CustomResourceDefinition", "spec.preserveUnknownFields", "defaults"),
        ("Deployment", "spec.rollback.version", ""),
        ("EndpointSlice", "endpoints.addresses", "canonical form"),
        ("Event", "count", "immutable"),
        ("Event", "source", "immutable"),
        ("Event", "firstTimestamp", "immutable"),
        ("Event", "lastTimestamp", "immutable"),
        ("FlowSchema", "status.conditions", ""),
        ("FlowSchema", "subjects.serviceAccount.name", ""),
        ("Ingress", "metadata.generateName", ""),
        ("Job", "rules.succeededCount", "greater than or equal to 0"),
        ("LimitRange", "maxLimitRequestRatio", "-Inf"),
        ("Namespace", "spec.finalizers[", ""),
        ("Node", "metadata.annotations", "scheduler.alpha.kubernetes.io/taints"),
        ("Node", "annotations.scheduler.alpha.kubernetes.io/taints", ""),
        ("Node", "AvoidPods", ""),
        ("Node", "nodeSwapStatus", ""),
        ("PriorityLevelConfiguration", "metadata.annotations", "v1beta3"),
        ("PriorityLevelConfiguration", "spec", "spec of 'exempt'"),
        ("PriorityLevelConfiguration", "spec.exempt", ""),
        ("PriorityLevelConfiguration", "queuing.handSize", "entropy"),
        ("PriorityLevelConfiguration", "status.conditions", ""),
        ("ResourceClaim", "status.allocation.", ""),
        ("ResourceClaim", "status.devices", ""),
        ("ResourceClaim", "status.reservedFor[", ""),
        ("ResourceClaim", "status.reservedFor", "Too many"),
        ("ResourceClaim", "status.reservedFor", "new entries"),
        ("RuntimeClass", "scheduling.tolerations", "Duplicate value"),
        ("Service", "loadBalancer.ingress.ipMode", "Unsupported value"),
        ("ValidatingAdmissionPolicy", "expressionWarnings.fieldRef", "JSONPath"),
        ("VolumeAttachment", "inlineVolumeSpec", ""),
        ("VolumeAttachment", "status.", "Too long"),
    ];

    public static bool Contains(KindDescription kind, FieldFault error)
    {
        // Kubernetes 1.36 adds this one, and a raised version must not refuse more either.
        if (error.Message.StartsWith($"Invalid value: \"\": {RangeError}", StringComparison.Ordinal))
        {
            return true;
        }

        string plain = string.Concat(error.Field.Split('[', ']').Where(static (_, index) => index % 2 == 0));
        return kind.Custom is null && Rows.Any(row => kind.Name.EndsWith(row.Kind, StringComparison.Ordinal)
            && (row.Field.EndsWith('[') ? error.Field : plain).Contains(row.Field, StringComparison.Ordinal)
            && error.Message.Contains(row.Message, StringComparison.Ordinal));
    }
}
