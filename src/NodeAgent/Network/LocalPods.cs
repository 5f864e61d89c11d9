using System.Collections.Concurrent;
using Keelson.Network.Services;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.NodeAgent.Network;

/// <summary>
/// The pods of an autonomous node with the statuses that its workers have found, whether the cluster has got those or
/// not. The node's network and its stored objects follow them.
/// </summary>
internal sealed class LocalPods(string node, Func<bool> isOffline)
{
    private readonly ConcurrentDictionary<string, Pod> _pods = new(StringComparer.Ordinal);

    /// <summary>Gets the pod that has changed, or null if the endpoints of all Services may have.</summary>
    public event Action<Pod?>? Changed;

    /// <summary>Only the pod's worker may call it.</summary>
    public void Set(Pod pod, PodStatus status)
    {
        if (pod.Spec.NodeName != node)
        {
            // It only stands in for a deleted pod, whose name another pod may have.
            return;
        }

        if (!_pods.TryGetValue(pod.Metadata.Uid, out Pod? known) || !known.Metadata.DeepEquals(pod.Metadata)
            || !WithoutTimes(known.Status).DeepEquals(WithoutTimes(status)))
        {
            _pods[pod.Metadata.Uid] = new Pod { Metadata = pod.Metadata, Spec = pod.Spec, Status = status };
            Changed?.Invoke(pod);
        }
    }

    public void Remove(string uid)
    {
        if (_pods.TryRemove(uid, out Pod? pod))
        {
            Changed?.Invoke(pod);
        }
    }

    /// <summary>The node has gone offline, or is back.</summary>
    public void FollowContact() => Changed?.Invoke(null);

    /// <summary>The pods whose addresses are those of a sandbox that is ready.</summary>
    public IEnumerable<Pod> ListConnected() => _pods.Values.Where(static pod =>
        pod.Metadata.ResourceVersion.Length > 0 && pod.Status.Conditions?.Exists(
            static each => each is { Type: "PodReadyToStartContainers", Status: "True" }) == true);

    /// <summary>A pod of the cluster with the node's status. A mirror gets the status of its static pod.</summary>
    public Pod Correct(Pod pod) =>
        Find(pod.Metadata.Uid, pod.Metadata.Namespace, pod.Metadata.Name) is { } local && pod.Spec.NodeName == node
            ? new Pod { Metadata = pod.Metadata, Spec = pod.Spec, Status = local.Status }
            : pod;

    /// <inheritdoc cref="OwnEndpoints.Of" path="/returns"/>
    public IReadOnlyList<EndpointSlice> Correct(Service service, IReadOnlyList<EndpointSlice> slices) =>
        OwnEndpoints.Of(service, slices, node, target => Find(target.Uid, target.Namespace, target.Name), isOffline());

    /// <summary>A time that no report has fixed is new in each plan.</summary>
    private static PodStatus WithoutTimes(PodStatus status)
    {
        PodStatus copy = status.Clone();
        copy.StartTime = null;
        copy.Conditions?.ForEach(static condition => condition.LastTransitionTime = null);
        return copy;
    }

    /// <summary>A static pod, which has no version, has another UID than its mirror.</summary>
    private Pod? Find(string uid, string ns, string name) => _pods.GetValueOrDefault(uid)
        ?? _pods.Select(static pair => pair.Value).FirstOrDefault(pod =>
            pod.Metadata.ResourceVersion.Length == 0 && pod.Metadata.Name == name && pod.Metadata.Namespace == ns);
}
