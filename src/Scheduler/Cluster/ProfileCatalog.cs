using Keelson.Objects.MetaV1;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>Finds the profile that a new pod shares with earlier ones. It is kept as long as a pod uses it.</summary>
internal sealed class ProfileCatalog
{
    private const int PruneMin = 1024;

    private readonly Dictionary<string, WeakReference<PodProfile>> _profiles = new(StringComparer.Ordinal);
    private int _pruneAt = PruneMin;

    public PodProfile Of(Pod pod, LabelSelector? siblings, Dictionary<string, int> indexes, SchedulerProfile rules)
    {
        string key = KeyOf(pod);
        if (Find(key) is { } profile && profile.Needs.Matches(pod, siblings))
        {
            return profile;
        }

        // Each pod of a StatefulSet or an indexed Job has labels of its own, but can share all else with the last one.
        string owner = pod.Metadata.OwnerReferences is [var first, ..] ? first.Uid : key;
        profile = new PodProfile(
            Find(owner)?.Needs.TryRelabel(pod, siblings) ?? new PodNeeds(pod, siblings, indexes, rules));
        _profiles[key] = _profiles[owner] = new WeakReference<PodProfile>(profile);
        if (_profiles.Count > _pruneAt)
        {
            Prune();
        }

        return profile;
    }

    /// <summary>Pods of one template have the same key. If other pods collide with it, the latest one wins.</summary>
    private static string KeyOf(Pod pod)
    {
        IEnumerable<string> labels = (pod.Metadata.Labels ?? []).Select(static label => $"{label.Key}={label.Value}")
            .Order(StringComparer.Ordinal);
        return $"{pod.Metadata.Namespace}/{pod.Spec.Containers?[0].Image}/{string.Join(',', labels)}";
    }

    private PodProfile? Find(string key) =>
        _profiles.TryGetValue(key, out var found) && found.TryGetTarget(out PodProfile? profile) ? profile : null;

    private void Prune()
    {
        foreach ((string key, WeakReference<PodProfile> profile) in _profiles)
        {
            if (!profile.TryGetTarget(out _))
            {
                // Removing while enumerating is allowed.
                _profiles.Remove(key);
            }
        }

        _pruneAt = Math.Max(PruneMin, 2 * _profiles.Count);
    }
}
