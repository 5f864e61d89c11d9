using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>
/// Counts of pods by node for every rule that refers to other pods. They are kept up to date with each pod, so that a
/// rule costs a loop over the nodes, not over all pods.
/// </summary>
internal sealed class PodCounts
{
    /// <summary>
    /// Group tallies are dropped when there are this many, and twice as many as pod profiles: most then belong to rules
    /// that are gone.
    /// </summary>
    private const int TalliesMin = 1024;

    private readonly Dictionary<GroupsKey, GroupTally> _groups = [];
    private readonly List<TermTally> _terms = [];
    private readonly HashSet<PodProfile> _profiles = [];
    private readonly HashSet<PodRow> _pods = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, IReadOnlyDictionary<string, string>> _namespaces = new(StringComparer.Ordinal);

    /// <summary>The affinity and anti-affinity terms of the pods on nodes.</summary>
    public IReadOnlyList<TermTally> Terms => _terms;

    /// <summary>The pods that belong to all of the groups.</summary>
    public PodTally Of(params PodGroup[] groups)
    {
        var key = new GroupsKey(groups);
        if (_groups.TryGetValue(key, out GroupTally? known))
        {
            return known;
        }

        if (_groups.Count >= Math.Max(TalliesMin, 2 * _profiles.Count))
        {
            ForgetGroups();
        }

        var tally = new GroupTally(groups);
        _groups[key] = tally;
        StartCounting(tally);
        return tally;
    }

    public bool Has(PodTally tally, PodNeeds needs) => tally.Has(needs, _namespaces.GetValueOrDefault(needs.Namespace));

    public bool Has(PodGroup group, PodNeeds needs) => group.Has(needs, _namespaces.GetValueOrDefault(needs.Namespace));

    public void Add(PodRow pod)
    {
        _pods.Add(pod);
        PodProfile profile = pod.Profile;
        if (profile.Count++ == 0)
        {
            StartCounting(profile);
        }

        Count(pod, 1);
    }

    public void Remove(PodRow pod)
    {
        _pods.Remove(pod);
        Count(pod, -1);
        PodProfile profile = pod.Profile;
        if (--profile.Count == 0)
        {
            _profiles.Remove(profile);
            profile.Tallies.Clear();
            _terms.RemoveAll(static term => term.Total == 0);
        }
    }

    /// <summary>Labels of namespaces decide which pods belong to a group: all is counted again.</summary>
    /// <param name="name">Of the namespace.</param>
    /// <param name="labels">Null if it is gone.</param>
    /// <returns>Whether the labels have changed.</returns>
    public bool PutNamespace(string name, IReadOnlyDictionary<string, string>? labels)
    {
        labels ??= new Dictionary<string, string>();
        IReadOnlyDictionary<string, string> before =
            _namespaces.GetValueOrDefault(name, new Dictionary<string, string>());
        _namespaces.Remove(name);
        if (labels.Count > 0)
        {
            _namespaces[name] = labels;
        }

        if (before.Count == labels.Count && before.All(label => labels.GetValueOrDefault(label.Key) == label.Value))
        {
            return false;
        }

        ForgetGroups();
        return true;
    }

    private static void Count(PodRow pod, int sign)
    {
        foreach (PodTally tally in pod.Profile.Tallies)
        {
            tally.Add(pod, sign);
        }
    }

    /// <summary>Drops the group tallies; they are rebuilt when a rule needs them.</summary>
    private void ForgetGroups()
    {
        _groups.Clear();
        foreach (PodProfile profile in _profiles)
        {
            profile.Tallies.RemoveAll(static tally => tally is GroupTally);
        }
    }

    private void StartCounting(PodTally tally)
    {
        foreach (PodProfile profile in _profiles.Where(profile => Has(tally, profile.Needs)))
        {
            profile.Tallies.Add(tally);
        }

        foreach (PodRow pod in _pods.Where(pod => pod.Profile.Tallies.Contains(tally)))
        {
            tally.Add(pod, 1);
        }
    }

    private void StartCounting(PodProfile profile)
    {
        _profiles.Add(profile);
        foreach (TermKind kind in Enum.GetValues<TermKind>())
        {
            foreach (AffinityTerm term in TermTally.TermsOf(profile.Needs, kind))
            {
                if (!_terms.Exists(tally => tally.Kind == kind && tally.Is(term)))
                {
                    _terms.Add(new TermTally(term, kind));
                }
            }
        }

        profile.Tallies.AddRange(_groups.Values.Where(tally => Has(tally, profile.Needs)));
        profile.Tallies.AddRange(_terms.Where(tally => tally.Has(profile.Needs, null)));
    }

    private readonly struct GroupsKey(PodGroup[] groups) : IEquatable<GroupsKey>
    {
        private readonly PodGroup[] _groups = groups;

        public bool Equals(GroupsKey other) => _groups.AsSpan().SequenceEqual(other._groups);

        public override bool Equals(object? obj) => obj is GroupsKey other && Equals(other);

        public override int GetHashCode() => _groups[0].GetHashCode();
    }
}
