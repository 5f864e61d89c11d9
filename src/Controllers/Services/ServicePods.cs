using Keelson.Client.Caches;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Services;

/// <summary>The pods behind services.</summary>
internal sealed class ServicePods(ILister<Service> services, ILister<Pod> pods)
{
    /// <summary>Empty for a service without a selector: somebody else manages its endpoints.</summary>
    public IEnumerable<Pod> Of(Service service)
    {
        IReadOnlyList<LabelRequirement> selector = Read(service);
        return selector.Count == 0 ? [] : pods.List(service.Metadata.Namespace)
            .Where(pod => Matches(selector, pod) && IsReachable(pod))
            .OrderBy(static pod => pod.Metadata.Name, StringComparer.Ordinal);
    }

    public IEnumerable<ObjectKey> ServicesOf(Pod pod) => services.List(pod.Metadata.Namespace)
        .Where(service => Read(service) is { Count: > 0 } selector && Matches(selector, pod))
        .Select(ObjectKey.Of);

    private static IReadOnlyList<LabelRequirement> Read(Service service) =>
        LabelSelectors.Read(new LabelSelector { MatchLabels = service.Spec.Selector });

    private static bool Matches(IReadOnlyList<LabelRequirement> selector, Pod pod) =>
        selector.All(requirement => requirement.Matches(pod.Metadata.Labels));

    /// <summary>Includes terminating pods: connections may have nowhere else to go.</summary>
    private static bool IsReachable(Pod pod) => !PodStates.HasEnded(pod) && pod.Status.PodIP.Length > 0;
}
