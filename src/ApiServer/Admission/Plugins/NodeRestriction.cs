using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;
using Keelson.Objects.MetaV1;
using Keelson.Objects.ResourceV1;
using Keelson.Objects.StorageV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Nodes may only write themselves and their pods. Authorization cannot enforce that, because it does not see the
/// objects (kubernetes, plugin/pkg/admission/noderestriction/admission.go).
/// </summary>
internal sealed class NodeRestriction(ObjectStorage storage) : IAdmissionPlugin
{
    private static readonly StorageCodec NodeCodec = new(Node.Definition);

    /// <summary>
    /// Kubernetes lets a node choose its ranges, and give its pods any address. In Keelson's pod network the ranges say
    /// in whose name a node may speak. This is set if a flag has chosen that network.
    /// </summary>
    public bool GuardsPodRanges { get; init; }

    /// <summary>
    /// The node on this server's machine; null for none. Other plugins have address pools of their own, and only this
    /// node is believed about which plugin the cluster uses.
    /// </summary>
    public string? OwnNode { get; init; }

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        if (!NodeUser.TryRead(request.Write.User, out string node))
        {
            return default;
        }

        string? error = node.Length == 0
            ? $"could not determine node from user \"{request.Write.User.Name}\""
            : Validate(node, request);
        return error is not null ? new(Refuse(request.Value, error))
            : request is { IsCreate: true, Value: Pod pod } ? CheckOwnerAsync(node, pod, request)
            : request is { Value: Pod reported, Before: Pod before }
                && PodAddressRules.FindNew(reported, before) is [_, ..] addresses
                ? CheckAddressesAsync(node, addresses, request)
            : request.Value is Node value && !request.IsDelete
                && NodeMetadataRules.ChoosesRanges(value, (Node?)request.Before) ? CheckRangesAsync(node, request)
            : default;
    }

    /// <summary>
    /// Whose pod it is depends on the stored pod, not on the one that is sent. This is checked before a patch is
    /// applied, because its errors and its "test" operations would reveal the pod.
    /// </summary>
    public static StatusError? CheckStored(WriteRequest write, KubernetesObject stored) =>
        stored is Pod pod && write.Subresource == "status" && NodeUser.TryRead(write.User, out string node)
        && pod.Spec.NodeName != node
            ? Refuse(pod, $"node \"{node}\" can only update pod status for pods with spec.nodeName set to itself")
            : null;

    private static StatusError Refuse(KubernetesObject value, string why) =>
        StatusErrors.NotAdmitted(value.Kind, value, why);

    /// <summary>Null if the node may write the object.</summary>
    private static string? Validate(string node, AdmissionRequest request) => request.Value switch
    {
        Pod pod => ValidatePod(node, pod, request),
        Node value => NodeMetadataRules.Validate(node, value, (Node?)request.Before),
        PersistentVolumeClaim claim => ValidateClaim(node, claim, request),
        Lease lease => lease.Metadata.Namespace != WellKnown.NodeLeaseNamespace
                ? $"can only access leases in the \"{WellKnown.NodeLeaseNamespace}\" system namespace"
            : lease.Metadata.Name != node
                ? "can only access node lease with the same name as the requesting node"
            : null,
        CSINode value => value.Metadata.Name == node ? null
            : "can only access CSINode with the same name as the requesting node",
        ResourceSlice slice when request.IsCreate || request.IsDelete => slice.Spec.NodeName == node ? null
            : $"can only {(request.IsDelete ? "delete" : "create")} ResourceSlice with the same NodeName as the "
                + "requesting node",
        CertificateSigningRequest value when request.IsCreate => ValidateCertificate(node, value.Spec),
        _ => null,
    };

    private static string? ValidateCertificate(string node, CertificateSigningRequestSpec spec) =>
        spec.SignerName is not ("kubernetes.io/kubelet-serving" or "kubernetes.io/kube-apiserver-client-kubelet") ? null
        : SigningRequest.Read(spec.Request) is not { } request
            ? "unable to parse csr: PEM block type must be CERTIFICATE REQUEST"
        : request.CommonName != $"system:node:{node}" ? $"can only create a node CSR with CN=system:node:{node}"
        : null;

    private static string? ValidatePod(string node, Pod pod, AdmissionRequest request)
    {
        bool isOwn = pod.Spec.NodeName == node;
        return request.Write.Subresource switch
        {
            "" when request.IsDelete => isOwn ? null
                : $"node \"{node}\" can only delete pods with spec.nodeName set to itself",
            "" when request.IsCreate => MirrorPodRules.Validate(node, pod),
            "" => $"unexpected operation \"UPDATE\", node \"{node}\" can only create and delete mirror pods",
            "status" => ValidateStatus(node, pod, (Pod)request.Before!),
            // The eviction has already checked that the pod is the node's.
            "eviction" => null,
            var part => $"unexpected pod subresource \"{part}\", only 'status' and 'eviction' are allowed",
        };
    }

    private static string? ValidateStatus(string node, Pod pod, Pod before) =>
        !new ObjectMeta { Labels = pod.Metadata.Labels }.DeepEquals(new ObjectMeta { Labels = before.Metadata.Labels })
            ? $"node \"{node}\" cannot update labels through pod status"
        : !new PodStatus { ResourceClaimStatuses = pod.Status.ResourceClaimStatuses }.DeepEquals(
            new PodStatus { ResourceClaimStatuses = before.Status.ResourceClaimStatuses })
            ? $"node \"{node}\" cannot update resource claim statues"
        : !new PodStatus { ExtendedResourceClaimStatus = pod.Status.ExtendedResourceClaimStatus }.DeepEquals(
            new PodStatus { ExtendedResourceClaimStatus = before.Status.ExtendedResourceClaimStatus })
            ? $"node \"{node}\" cannot update extended resource claim status"
        : null;

    /// <summary>Only sizes and conditions, which the node learns when it grows a volume.</summary>
    private static string? ValidateClaim(string node, PersistentVolumeClaim claim, AdmissionRequest request)
    {
        if (request.Write.Subresource != "status" || request.Before is not PersistentVolumeClaim before)
        {
            return "may only update PVC status";
        }

        PersistentVolumeClaim same = before.Clone();
        same.Metadata.ResourceVersion = claim.Metadata.ResourceVersion;
        same.Metadata.ManagedFields = claim.Metadata.ManagedFields;
        same.Status.Capacity = claim.Status.Capacity;
        same.Status.Conditions = claim.Status.Conditions;
        same.Status.AllocatedResources = claim.Status.AllocatedResources;
        same.Status.AllocatedResourceStatuses = claim.Status.AllocatedResourceStatuses;
        return same.DeepEquals(claim) ? null
            : $"node \"{node}\" is not allowed to update fields other than status.quantity and status.conditions";
    }

    private async ValueTask<StatusError?> CheckRangesAsync(string node, AdmissionRequest request)
    {
        (Node? own, StatusError? error) = await FindNodeAsync(OwnNode, request);
        return error ?? (GuardsPodRanges || UsesOwnPlugin(own) == true
            ? Refuse(request.Value, $"node \"{node}\" is not allowed to choose its podCIDR")
            : null);
    }

    private async ValueTask<StatusError?> CheckAddressesAsync(string node, string[] addresses, AdmissionRequest request)
    {
        // A simulated node has no range. Its label is no proof, because any node could set that.
        if ((!GuardsPodRanges && OwnNode is null) || request.Write.User.IsMember(NodeUser.SimulatedGroup))
        {
            return null;
        }

        (Node? found, StatusError? error) = await FindNodeAsync(node, request);
        if (error is not null || PodAddressRules.FindForeign(addresses, found) is not { } foreign)
        {
            return error;
        }

        (Node? own, error) = await FindNodeAsync(OwnNode, request);
        return error ?? (UsesOwnPlugin(own) ?? GuardsPodRanges
            ? Refuse(
                request.Value,
                $"node \"{node}\" can only give its pods addresses in its podCIDRs "
                + $"[{string.Join(',', PodAddressRules.RangesOf(found))}], not {foreign}; if another network plugin "
                + "assigns the addresses, give every machine --pod-network none")
            : null);
    }

    /// <summary>Null if the node has named no plugin.</summary>
    private static bool? UsesOwnPlugin(Node? node) =>
        node?.Metadata.Annotations?.GetValueOrDefault(WellKnown.NetworkPluginAnnotation) is { } plugin
            ? plugin == WellKnown.OwnNetworkPlugin
            : null;

    /// <summary>The owner's uid must match: a node that was deleted and recreated is a different node.</summary>
    private async ValueTask<StatusError?> CheckOwnerAsync(string node, Pod pod, AdmissionRequest request)
    {
        (Node? stored, StatusError? error) = await FindNodeAsync(node, request);
        if (stored is null)
        {
            return error ?? StatusErrors.NotFound(Node.Definition, node);
        }

        string expected = stored.Metadata.Uid;
        string found = pod.Metadata.OwnerReferences![0].Uid;
        return found == expected ? null
            : Refuse(pod, $"node {node} UID mismatch: expected {found} got {expected}");
    }

    private async ValueTask<(Node? Node, StatusError? Error)> FindNodeAsync(string? name, AdmissionRequest request)
    {
        if (name is null)
        {
            return (null, null);
        }

        ApiResult<KeyResult> read =
            await storage.ReadAsync(ObjectKeys.Of(Node.Definition, "", name), request.Write.Cancellation);
        return !read.IsOK ? (null, read.Error)
            : read.Value.Stored is { } stored ? ((Node)NodeCodec.Decode(stored.Value.Span, stored.ModRevision), null)
            : (null, null);
    }
}
