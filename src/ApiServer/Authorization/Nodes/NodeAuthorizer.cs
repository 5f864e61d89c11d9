using Keelson.ApiServer.Authorization.Bootstrap;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Client.Machines;
using Keelson.Objects.RbacV1;
using Keelson.Rpc.Tunnels;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>
/// Restricts a node to its own Node object, its pods, and the objects that they need (kubernetes,
/// plugin/pkg/auth/authorizer/node/node_authorizer.go).
/// </summary>
internal sealed class NodeAuthorizer(NodeGraph graph, ObjectStorage storage, Cacher cacher)
{
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(1);

    private static readonly NodeVerdict Allowed = new(true);
    private static readonly NodeVerdict Refused = new(false);

    /// <summary>
    /// Rules that are the same for all nodes. The role has no binding, which could not tell one node from another.
    /// </summary>
    private readonly List<PolicyRule> _common = BootstrapText.Load(FeatureSet.Newest)
        .OfType<ClusterRole>().First(static role => role.Metadata.Name == "system:node").Rules!;

    /// <summary>
    /// Waits until the graph has all pods that were bound before the call. It may miss the latest ones if the store or
    /// the watch cache lags.
    /// </summary>
    public async ValueTask CatchUpAsync(CancellationToken cancellation)
    {
        if (await graph.ReadAsync()
            && await storage.ReadRevisionAsync(cancellation) is { IsOK: true, Value.Revision: var revision })
        {
            await cacher.WaitAsync(revision, CatchUpTimeout, cancellation);
        }
    }

    /// <param name="node">The user's; empty if the user does not say which one it is.</param>
    public NodeVerdict Decide(string node, AccessRequest request) =>
        node.Length == 0 ? $"unknown node for user \"{request.User.Name}\""
        : request is { IsResource: false, Verb: "get", Path: TunnelHandshake.NodePath } ? Allowed
        : request is { IsResource: false, Verb: "get" } && request.Path == $"{MachineRegister.Path}/{node}" ? Allowed
        : !request.IsResource ? DecideByRules(request)
        : (request.Group, request.Resource) switch
        {
            ("", "secrets") => DecideRead(node, LinkedKind.Secret, request),
            ("", "configmaps") => DecideRead(node, LinkedKind.ConfigMap, request),
            ("", "persistentvolumeclaims") when request.Subresource == "status" =>
                request.Verb is "update" or "patch" ? DecideRelated(node, LinkedKind.VolumeClaim, request)
                : "can only get/update/patch this type",
            ("", "persistentvolumeclaims") => DecideGet(node, LinkedKind.VolumeClaim, request),
            ("", "persistentvolumes") => DecideGet(node, LinkedKind.Volume, request),
            ("resource.k8s.io", "resourceclaims") => DecideGet(node, LinkedKind.ResourceClaim, request),
            ("storage.k8s.io", "volumeattachments") => DecideGet(node, LinkedKind.VolumeAttachment, request),
            ("", "serviceaccounts") => DecideAccount(node, request),
            ("coordination.k8s.io", "leases") => DecideLease(node, request),
            ("storage.k8s.io", "csinodes") => DecideCsiNode(node, request),
            ("resource.k8s.io", "resourceslices") => DecideSlice(node, request),
            ("", "nodes") => DecideNode(node, request),
            ("", "pods") => DecidePod(node, request),
            _ => DecideByRules(request),
        };

    private static NodeVerdict DecideLease(string node, AccessRequest request) =>
        request.Verb is not ("get" or "create" or "update" or "patch" or "delete")
            ? "can only get, create, update, patch, or delete a node lease"
        : request.Namespace != WellKnown.NodeLeaseNamespace
            ? $"can only access leases in the \"{WellKnown.NodeLeaseNamespace}\" system namespace"
        // For a creation, admission checks the name.
        : request.Verb != "create" && request.Name != node
            ? "can only access node lease with the same name as the requesting node"
        : Allowed;

    private static NodeVerdict DecideCsiNode(string node, AccessRequest request) =>
        request.Verb is not ("get" or "create" or "update" or "patch" or "delete")
            ? "can only get, create, update, patch, or delete a CSINode"
        : request.Subresource.Length > 0 ? "cannot authorize CSINode subresources"
        : request.Verb != "create" && request.Name != node
            ? "can only access CSINode with the same name as the requesting node"
        : Allowed;

    private static NodeVerdict DecideNode(string node, AccessRequest request) =>
        (request.Subresource, request.Verb) switch
        {
            // Admission restricts a node to its own object.
            ("", "create" or "update" or "patch") or ("status", "update" or "patch") => Allowed,
            ("", "get" or "list" or "watch") => request.Name == node ? Allowed
                : request.Name.Length == 0 ? $"node '{node}' cannot read all nodes, only its own Node object"
                : $"node '{node}' cannot read '{request.Name}', only its own Node object",
            _ => Refused,
        };

    private static bool Selects(AccessRequest request, string field, string node) =>
        RequestSelectors.FieldsOf(request).Exists(
            requirement => requirement is { Operator: "In", Values: [var value] }
                && requirement.Key == field && value == node);

    private NodeVerdict DecidePod(string node, AccessRequest request) => (request.Subresource, request.Verb) switch
    {
        ("", "get") => DecideGet(node, LinkedKind.Pod, request),
        ("", "list" or "watch") => Selects(request, "spec.nodeName", node) ? Allowed
            : request.Name.Length > 0 ? DecideRelated(node, LinkedKind.Pod, request)
            : "can only list/watch pods with spec.nodeName field selector",
        // Admission restricts a node to its own pods.
        ("", "create" or "delete") or ("status", "update" or "patch") or ("eviction", "create") => Allowed,
        _ => Refused,
    };

    private NodeVerdict DecideSlice(string node, AccessRequest request) =>
        request.Subresource.Length > 0 ? "cannot authorize ResourceSlice subresources" : request.Verb switch
        {
            "create" => Allowed,
            "get" or "update" or "patch" or "delete" => DecideRelated(node, LinkedKind.ResourceSlice, request),
            "watch" or "list" or "deletecollection" => Selects(request, "spec.nodeName", node) ? Allowed
                : "can only list/watch/deletecollection resourceslices with nodeName field selector",
            _ => "only the following verbs are allowed for a ResourceSlice: get, watch, list, create, update, patch, "
                + "delete, deletecollection",
        };

    private NodeVerdict DecideAccount(string node, AccessRequest request) =>
        request is { Verb: "get", Subresource: "" } ? DecideGet(node, LinkedKind.ServiceAccount, request)
        : request.Verb != "create" || request.Name.Length == 0
            ? "can only create tokens for individual service accounts"
        : request.Subresource != "token" ? "can only create token subresource of serviceaccount"
        : DecideRelated(node, LinkedKind.ServiceAccount, request);

    private NodeVerdict DecideGet(string node, LinkedKind kind, AccessRequest request) =>
        request.Verb != "get" ? "can only get individual resources of this type"
        : request.Subresource.Length > 0 ? "cannot get subresource"
        : DecideRelated(node, kind, request);

    private NodeVerdict DecideRead(string node, LinkedKind kind, AccessRequest request) =>
        request.Verb is not ("get" or "list" or "watch") ? "can only read resources of this type"
        : request.Subresource.Length > 0 ? "cannot read subresource"
        : request.Namespace.Length == 0 ? "can only read namespaced object of this type"
        : DecideRelated(node, kind, request);

    private NodeVerdict DecideRelated(string node, LinkedKind kind, AccessRequest request) =>
        request.Name.Length == 0 ? "No Object name found"
        : graph.IsRelated(node, kind, request.Namespace, request.Name) ? Allowed
        : new NodeVerdict(false, $"no relationship found between node '{node}' and this object")
        {
            DependsOnPods = true,
        };

    private NodeVerdict DecideByRules(AccessRequest request)
    {
        string resource = request.FullResource;
        return _common.Exists(rule => RuleMatching.Allows(rule, request, resource)) ? Allowed : Refused;
    }
}
