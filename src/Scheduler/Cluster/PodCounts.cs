using Keelson.Objects.Selection;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>
/// Counts of pods by node for every rule that refers to other pods. They are kept up to date with each pod, so that a
/// rule costs no loop over pods. Rules and profiles find each other by their labels.
/// </summary>
internal sealed class PodCounts
{
    /// <summary>
    /// Group tallies are dropped when there are this many, and twice as many as pod profiles: most then belong to rules
    /// that are gone.
    /// </summary>
    private const int TalliesMin = 1024;

    /// <summary>In the index of profiles, the namespace is a label with this name, which no real one has.</summary>
    private const string NamespaceLabel = "/";

    private readonly Dictionary<GroupsKey, GroupTally> _groups = [];
    private readonly Dictionary<(AffinityTerm, TermKind), TermTally> _terms = [];
    private readonly SelectorMap<TermTally> _termSelectors = new();
    private readonly HashSet<PodProfile> _profiles = [];
    private readonly SetMap<(string Label, string Value), PodProfile> _byLabel = new();
    private readonly Dictionary<string, IReadOnlyDictionary<string, string>> _namespaces = new(StringComparer.Ordinal);

    private SelectorMap<GroupTally> _groupSelectors = new();
    private bool _doGroupsSelectNamespaces;

    /// <summary>The affinity and anti-affinity terms of the pods on nodes that select such a pod.</summary>
    public IEnumerable<TermTally> TermsAbout(PodNeeds needs) =>
        _termSelectors.Find(needs.Namespace, needs.Labels).Where(tally => Has(tally.Term.Group, needs));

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
        _groupSelectors.Set(tally, groups[0].Namespace, groups[0].Selector);
        _doGroupsSelectNamespaces |= Array.Exists(groups, static group => group.SelectsNamespaces);
        StartCounting(tally, groups[0]);
        return tally;
    }

    public bool Has(PodTally tally, PodNeeds needs) => tally.Has(needs, _namespaces.GetValueOrDefault(needs.Namespace));

    public bool Has(PodGroup group, PodNeeds needs) => group.Has(needs, _namespaces.GetValueOrDefault(needs.Namespace));

    public void Add(PodRow pod)
    {
        if (pod.Profile.Pods.Add(pod) && pod.Profile.Pods.Count == 1)
        {
            StartCounting(pod.Profile);
        }

        Count(pod, 1);
    }

    public void Remove(PodRow pod)
    {
        Count(pod, -1);
        if (pod.Profile.Pods.Remove(pod) && pod.Profile.Pods.Count == 0)
        {
            StopCounting(pod.Profile);
        }
    }

    /// <summary>Labels of namespaces decide which pods belong to a group: all is counted again.</summary>
    /// <param name="name">The name of the namespace.</param>
    /// <param name="labels">Null if the namespace is gone.</param>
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

        if (_doGroupsSelectNamespaces)
        {
            ForgetGroups();
        }

        return true;
    }

    private static IEnumerable<(string, string)> LabelsOf(PodNeeds needs) =>
        needs.Labels.Select(static label => (label.Key, label.Value)).Append((NamespaceLabel, needs.Namespace));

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
        (_groupSelectors, _doGroupsSelectNamespaces) = (new(), false);
        foreach (PodProfile profile in _profiles)
        {
            profile.Tallies.RemoveAll(static tally => tally is GroupTally);
        }
    }

    private IEnumerable<PodProfile> CandidatesOf(PodGroup group)
    {
        IEnumerable<LabelRequirement> selector = group.Namespace.Length == 0
            ? group.Selector
            : group.Selector.Append(new LabelRequirement(NamespaceLabel, LabelOperator.In, [group.Namespace]));
        return LabelSelectors.Narrowest(selector, (label, value) => _byLabel[(label, value)].Count) is { } required
            ? required.Values.Distinct().SelectMany(value => _byLabel[(required.Key, value)])
            : _profiles;
    }

    private void StartCounting(PodTally tally, PodGroup group)
    {
        foreach (PodProfile profile in CandidatesOf(group).Where(profile => Has(tally, profile.Needs)))
        {
            profile.Tallies.Add(tally);
            foreach (PodRow pod in profile.Pods)
            {
                tally.Add(pod, 1);
            }
        }
    }

    private void StartCounting(PodProfile profile)
    {
        PodNeeds needs = profile.Needs;
        _profiles.Add(profile);
        foreach ((string, string) label in LabelsOf(needs))
        {
            _byLabel.Add(label, profile);
        }

        profile.Tallies.AddRange(_groupSelectors.Find(needs.Namespace, needs.Labels).Where(tally => Has(tally, needs)));
        foreach (TermKind kind in Enum.GetValues<TermKind>())
        {
            profile.Tallies.AddRange(TermTally.TermsOf(needs, kind).Distinct().Select(term => TallyOf(term, kind)));
        }
    }

    private TermTally TallyOf(AffinityTerm term, TermKind kind)
    {
        if (!_terms.TryGetValue((term, kind), out TermTally? tally))
        {
            _terms[(term, kind)] = tally = new TermTally(term, kind);
            _termSelectors.Set(tally, term.Group.Namespace, term.Group.Selector);
        }

        return tally;
    }

    private void StopCounting(PodProfile profile)
    {
        _profiles.Remove(profile);
        foreach ((string, string) label in LabelsOf(profile.Needs))
        {
            _byLabel.Remove(label, profile);
        }

        foreach (TermTally tally in profile.Tallies.OfType<TermTally>().Where(static tally => tally.Total == 0))
        {
            _terms.Remove((tally.Term, tally.Kind));
            _termSelectors.Remove(tally);
        }

        profile.Tallies.Clear();
    }

    private readonly struct GroupsKey(PodGroup[] groups) : IEquatable<GroupsKey>
    {
        private readonly PodGroup[] _groups = groups;

        public bool Equals(GroupsKey other) => _groups.AsSpan().SequenceEqual(other._groups);

        public override bool Equals(object? obj) => obj is GroupsKey other && Equals(other);

        public override int GetHashCode() => _groups[0].GetHashCode();
    }
}
