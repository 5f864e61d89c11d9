using Keelson.Client;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.NodeV1;
using Keelson.Objects.StorageV1;
using TokenRequest = Keelson.Objects.AuthenticationV1.TokenRequest;

namespace Keelson.NodeAgent.Offline;

/// <summary>Says which objects an autonomous node stores, and which parts of them.</summary>
internal static class StorageRules
{
    /// <summary>
    /// The resource version of everything that comes from the disk. The masters have no object with it, so they refuse
    /// a write that is based on a stored object, and their first list replaces each one.
    /// </summary>
    public const string StoredVersion = "1";

    private const string TokenPrefix = "TokenRequest/";

    /// <summary>The name under which a list is stored; null if it is not.</summary>
    public static string? KeyOf(ListRequest request) =>
        StoredState.ListedKinds.Contains(request.Kind) && request is { Namespace: "", Options.LabelSelector: "" }
            ? $"{request.Kind.Name}?{request.Options.FieldSelector}"
            : null;

    /// <summary>The name under which a response is stored; null if it is not.</summary>
    public static string? KeyOf(ApiRequest request) => request switch
    {
        { Verb: ApiVerb.Get, Subresource: "" } => KeyOf(request.Kind, request.Namespace, request.Name),
        { Verb: ApiVerb.Create, Body: TokenRequest { Spec: { BoundObjectRef: { Kind: "Pod" } pod } spec } } =>
            FormattableString.Invariant(
                $"{TokenPrefix}{pod.Uid}/{spec.ExpirationSeconds}/{string.Join(' ', spec.Audiences ?? [])}"),
        _ => null,
    };

    /// <inheritdoc cref="KeyOf(ApiRequest)"/>
    public static string? KeyOf(KindDescription kind, string ns, string name) =>
        StoredState.ReadKinds.Contains(kind) ? $"{kind.Name}/{ns}/{name}" : null;

    public static string KeyOfOwnPods(string node) => $"Pod?spec.nodeName={node}";

    /// <summary>Whether the cluster may start a pod's successor once it has got this request.</summary>
    public static bool ReleasesPod(ApiRequest request) => request.Kind == Pod.Definition
        && (request.Verb == ApiVerb.Delete || (request.Body is Pod pod && HasFinished(pod)));

    /// <summary>
    /// Whether a change of a listed object is stored at once. What concerns only other nodes changes all the time in a
    /// large cluster, and is of little use offline.
    /// </summary>
    public static bool IsUrgent(KubernetesObject item, string node) => item switch
    {
        Pod pod => pod.Spec.NodeName == node,
        Node other => other.Metadata.Name == node,
        EndpointSlice slice => slice.Endpoints?.Exists(endpoint => IsNear(endpoint, node)) == true,
        _ => true,
    };

    /// <summary>The part of a state whose changes are stored at once.</summary>
    public static StoredState UrgentPartOf(StoredState state, string node) => state with
    {
        Lists = state.Lists.ToDictionary(
            static list => list.Key,
            IReadOnlyList<KubernetesObject> (list) =>
                [.. list.Value.Where(item => IsUrgent(item, node)).Select(item => UrgentPartOf(item, node))]),
    };

    /// <summary>The reads that the node's unfinished pods need. The node stores no other Secret.</summary>
    public static HashSet<string> NeededBy(IEnumerable<Pod> pods, IReadOnlyDictionary<string, KubernetesObject?> reads)
    {
        Pod[] active = [.. pods.Where(static pod => !HasFinished(pod))];
        HashSet<string> uids = [.. active.Select(static pod => pod.Metadata.Uid)];
        return
        [
            .. active.SelectMany(pod => NeededBy(pod, reads)).OfType<string>(),
            .. reads.Keys.Where(key =>
                key.StartsWith(TokenPrefix, StringComparison.Ordinal) && uids.Contains(key.Split('/')[1])),
        ];
    }

    /// <summary>A copy without what changes often, or would tell a thief about the pods of other nodes.</summary>
    public static StoredState Trim(StoredState state, string node) => new(
        state.Lists.ToDictionary(
            static list => list.Key,
            IReadOnlyList<KubernetesObject> (list) =>
            [
                .. list.Value.Select(item =>
                    Trim(item is Pod pod && list.Key != KeyOfOwnPods(node) ? AsPeer(pod) : item)),
            ]),
        state.Reads.ToDictionary(static read => read.Key, static read => read.Value is { } item ? Trim(item) : null));

    public static KubernetesObject Copy(KubernetesObject item, string version)
    {
        var copy = (KubernetesObject)ObjectJson.Read(item.Kind, ObjectJson.ToBytes(item));
        copy.Metadata.ResourceVersion = version;
        return copy;
    }

    private static bool HasFinished(Pod pod) => pod.Status.Phase is "Succeeded" or "Failed";

    private static bool IsNear(Endpoint endpoint, string node) => (endpoint.NodeName ?? node) == node;

    private static KubernetesObject UrgentPartOf(KubernetesObject item, string node) => item is EndpointSlice slice
        ? new EndpointSlice
        {
            Metadata = { Namespace = slice.Metadata.Namespace, Name = slice.Metadata.Name },
            Ports = slice.Ports,
            Endpoints = slice.Endpoints?.FindAll(endpoint => IsNear(endpoint, node)),
        }
        : item;

    private static IEnumerable<string?> NeededBy(Pod pod, IReadOnlyDictionary<string, KubernetesObject?> reads)
    {
        string ns = pod.Metadata.Namespace;
        string[] claims =
            [.. PodObjects.VolumeClaimsOf(pod).Select(name => KeyOf(PersistentVolumeClaim.Definition, ns, name)!)];
        string[] volumes =
        [
            .. claims.Select(reads.GetValueOrDefault).OfType<PersistentVolumeClaim>()
                .Select(static claim => KeyOf(PersistentVolume.Definition, "", claim.Spec.VolumeName)!),
        ];
        CSIPersistentVolumeSource[] driven =
        [
            .. volumes.Select(reads.GetValueOrDefault).OfType<PersistentVolume>()
                .Select(static volume => volume.Spec.Csi).OfType<CSIPersistentVolumeSource>(),
        ];
        return
        [
            .. claims,
            .. volumes,
            .. PodObjects.ConfigMapsOf(pod.Spec).Select(name => KeyOf(ConfigMap.Definition, ns, name)),
            .. PodObjects.SecretsOf(pod.Spec).Select(name => KeyOf(Secret.Definition, ns, name)),
            .. driven.SelectMany(static csi => (SecretReference?[])[csi.NodeStageSecretRef, csi.NodePublishSecretRef])
                .OfType<SecretReference>()
                .Select(static secret => KeyOf(Secret.Definition, secret.Namespace, secret.Name)),
            .. driven.Select(static csi => csi.Driver)
                .Concat((pod.Spec.Volumes ?? []).Select(static volume => volume.Csi?.Driver).OfType<string>())
                .Select(static driver => KeyOf(CSIDriver.Definition, "", driver)),
            pod.Spec.RuntimeClassName is { Length: > 0 } runner ? KeyOf(RuntimeClass.Definition, "", runner) : null,
        ];
    }

    private static KubernetesObject Trim(KubernetesObject item)
    {
        KubernetesObject copy = Copy(item, version: "");
        copy.Metadata.ManagedFields = null;
        if (copy is Node node)
        {
            node.Status.Images = null;
            node.Status.Conditions?.ForEach(static condition => condition.LastHeartbeatTime = null);
        }

        return copy;
    }

    /// <summary>What network policies need of a pod.</summary>
    private static Pod AsPeer(Pod pod) => new()
    {
        Metadata =
        {
            Namespace = pod.Metadata.Namespace,
            Name = pod.Metadata.Name,
            Uid = pod.Metadata.Uid,
            Labels = pod.Metadata.Labels,
            DeletionTimestamp = pod.Metadata.DeletionTimestamp,
        },
        Spec =
        {
            NodeName = pod.Spec.NodeName,
            HostNetwork = pod.Spec.HostNetwork,
            InitContainers = pod.Spec.InitContainers?.ConvertAll(AsPeer),
            Containers = pod.Spec.Containers?.ConvertAll(AsPeer),
        },
        Status = { Phase = pod.Status.Phase, PodIP = pod.Status.PodIP, PodIPs = pod.Status.PodIPs },
    };

    private static Container AsPeer(Container container) =>
        new() { Name = container.Name, Ports = container.Ports, RestartPolicy = container.RestartPolicy };
}
