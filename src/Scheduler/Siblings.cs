using Keelson.Client.Caches;
using Keelson.Objects.AppsV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Scheduler;

/// <summary>
/// Finds the pods that belong together with a pod, because the same services or the same controller select them. They
/// are spread over nodes and zones even if nobody asks for it (scheduler, plugins/helper/spread.go: DefaultSelector).
/// </summary>
internal sealed class Siblings(
    SharedInformer<Service> services,
    ILister<ReplicaSet> replicaSets,
    ILister<StatefulSet> statefulSets,
    ILister<ReplicationController> replicationControllers)
{
    private readonly SelectorCache<Service> _selectors = Follow(services);

    /// <summary>Null if the pod belongs to nothing.</summary>
    public LabelSelector? Select(Pod pod)
    {
        Dictionary<string, string> labels = new(StringComparer.Ordinal);
        foreach ((string ns, string name) in _selectors.Find(pod.Metadata.Namespace, pod.Metadata.Labels))
        {
            if (services.Lister.Find(ns, name)?.Spec.Selector is { Count: > 0 } selector && Selects(selector, pod))
            {
                Add(labels, selector);
            }
        }

        LabelSelector? owned = FindOwn(pod, labels);
        if (owned is null && labels.Count == 0)
        {
            return null;
        }

        LabelSelector all = owned?.Clone() ?? new LabelSelector();
        all.MatchLabels ??= [];
        Add(all.MatchLabels, labels);
        return all;
    }

    private static SelectorCache<Service> Follow(SharedInformer<Service> services)
    {
        var selectors = new SelectorCache<Service>(static service => LabelSelectors.OfLabels(service.Spec.Selector));
        services.AddHandler(selectors);
        return selectors;
    }

    private static void Add(Dictionary<string, string> labels, Dictionary<string, string> others)
    {
        foreach ((string key, string value) in others)
        {
            labels[key] = value;
        }
    }

    private static bool Selects(Dictionary<string, string> selector, Pod pod) =>
        selector.All(label => pod.Metadata.Labels?.GetValueOrDefault(label.Key) == label.Value);

    /// <summary>The selector of the pod's controller.</summary>
    private LabelSelector? FindOwn(Pod pod, Dictionary<string, string> labels)
    {
        OwnerReference? owner = pod.Metadata.OwnerReferences?.Find(static owner => owner.Controller == true);
        string ns = pod.Metadata.Namespace;
        switch (owner?.Kind)
        {
            case "ReplicaSet":
                return replicaSets.Find(ns, owner.Name)?.Spec.Selector;
            case "StatefulSet":
                return statefulSets.Find(ns, owner.Name)?.Spec.Selector;
            case "ReplicationController":
                Add(labels, replicationControllers.Find(ns, owner.Name)?.Spec.Selector ?? []);
                return null;
            default:
                return null;
        }
    }
}
