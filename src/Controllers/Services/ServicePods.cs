using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Services;

/// <summary>The pods behind services. A change to one queues its services.</summary>
internal sealed class ServicePods
{
    private readonly LabelIndex<Pod> _pods;

    /// <param name="batchPeriod">How long a service waits for further changes of its pods; null for not at all.</param>
    public ServicePods(Watches watches, Func<TimeSpan>? batchPeriod = null)
    {
        _pods = new LabelIndex<Pod>(watches.Read<Pod>());
        SelectorCache<Service> services = watches.FollowSelectors<Service>(SelectorOf, ObjectKey.Of);

        // The last state of a deleted pod may be the first in which it has ended and lost its address.
        watches.FollowInBatches<Pod>(
            pod => pod.Status is { PodIP: "", Phase: "Pending" } && PodStates.IsActive(pod)
                ? []
                : services.Find(pod.Metadata.Namespace, pod.Metadata.Labels),
            batchPeriod);
    }

    /// <summary>Empty for a service without a selector: somebody else manages its endpoints.</summary>
    public IEnumerable<Pod> Of(Service service) => _pods.Select(service.Metadata.Namespace, SelectorOf(service))
        .Where(IsReachable).OrderBy(static pod => pod.Metadata.Name, StringComparer.Ordinal);

    private static LabelSelector? SelectorOf(Service service) => LabelSelectors.OfLabels(service.Spec.Selector);

    /// <summary>Includes terminating pods: connections may have nowhere else to go.</summary>
    private static bool IsReachable(Pod pod) => !PodStates.HasEnded(pod) && pod.Status.PodIP.Length > 0;
}
