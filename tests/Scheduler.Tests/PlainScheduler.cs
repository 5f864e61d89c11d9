using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Tests;

/// <summary>
/// Upstream's rules once more, written as they are defined: from the objects, without columns, counts or anything that
/// is remembered. Slow, and easy to compare with upstream's source.
/// </summary>
internal sealed class PlainScheduler(IReadOnlyList<Node> nodes, IReadOnlyList<(Pod Pod, string Node)> running)
{
    private const string Hostname = "kubernetes.io/hostname";

    /// <summary>The nodes with the highest sum of scores; empty if the pod fits nowhere.</summary>
    public string[] FindBest(Pod pod)
    {
        Node[] fitting = [.. nodes.Where(node => Fits(pod, node))];
        if (fitting.Length == 0)
        {
            return [];
        }

        long[] sums = new long[fitting.Length];
        Add(1, [.. fitting.Select(node => FreeShare(pod, node))]);
        if (Request(pod, "cpu") + Request(pod, "memory") > 0)
        {
            Add(1, [.. fitting.Select(node => Balance(pod, node))]);
        }

        Add(3, Normalize([.. fitting.Select(node => CountTaints(pod, node, "PreferNoSchedule"))], isReversed: true));
        Add(2, Normalize([.. fitting.Select(node => Preference(pod, node))], isReversed: false));
        Add(2, ScoreSpread(pod, fitting));
        Add(2, ScoreAffinity(pod, fitting));
        return [.. fitting.Where((_, index) => sums[index] == sums.Max()).Select(node => node.Metadata.Name)];

        void Add(int weight, long[] scores)
        {
            for (int index = 0; index < sums.Length; index++)
            {
                sums[index] += weight * scores[index];
            }
        }
    }

    private static long[] Normalize(long[] scores, bool isReversed)
    {
        long highest = scores.Max();
        return
        [
            .. scores.Select(score => highest == 0 ? 0 : 100 * score / highest)
                .Select(share => isReversed ? 100 - share : share),
        ];
    }

    private static string? Domain(Node node, string key) => node.Metadata.Labels!.GetValueOrDefault(key);

    private static long CountTaints(Pod pod, Node node, params string[] effects) => (node.Spec.Taints ?? []).Count(
        taint => effects.Contains(taint.Effect)
            && !(pod.Spec.Tolerations ?? []).Exists(toleration => toleration.Key == taint.Key));

    private static bool MatchesSelector(Pod pod, Node node) => (pod.Spec.NodeSelector ?? []).All(
        label => Domain(node, label.Key) == label.Value);

    private static long Preference(Pod pod, Node node) =>
        (pod.Spec.Affinity?.NodeAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [])
            .Where(term => term.Preference.MatchExpressions!.All(
                label => label.Values!.Contains(Domain(node, label.Key) ?? "")))
            .Sum(term => term.Weight);

    private static long Request(Pod pod, string resource, long without = 0) => pod.Spec.Containers!.Sum(container =>
        container.Resources.Requests?.TryGetValue(resource, out Quantity amount) == true
            ? resource == "cpu" ? amount.MilliValue : amount.Value
            : without);

    private static long Allocatable(Node node, string resource) => resource == "cpu"
        ? node.Status.Allocatable![resource].MilliValue
        : node.Status.Allocatable![resource].Value;

    private bool Fits(Pod pod, Node node) =>
        CountTaints(pod, node, "NoSchedule", "NoExecute") == 0
        && MatchesSelector(pod, node)
        && PodsOn(node).Count() < node.Status.Allocatable!["pods"].Value
        && new[] { "cpu", "memory" }.All(resource => Request(pod, resource) == 0
            || PodsOn(node).Append(pod).Sum(pod => Request(pod, resource)) <= Allocatable(node, resource))
        && (pod.Spec.TopologySpreadConstraints ?? []).All(rule => Spreads(pod, node, rule))
        && FitsAntiAffinity(pod, node);

    private IEnumerable<Pod> PodsOn(Node node) =>
        running.Where(entry => entry.Node == node.Metadata.Name).Select(entry => entry.Pod);

    private IEnumerable<Pod> PodsNear(Node node, string key) => nodes
        .Where(other => Domain(node, key) is { } domain && Domain(other, key) == domain).SelectMany(PodsOn);

    private bool Spreads(Pod pod, Node node, TopologySpreadConstraint rule)
    {
        if (rule.WhenUnsatisfiable != "DoNotSchedule")
        {
            return true;
        }

        int[] counts =
        [
            .. nodes.Where(other => Domain(other, rule.TopologyKey) is not null && MatchesSelector(pod, other))
                .GroupBy(other => Domain(other, rule.TopologyKey))
                .Select(group => group.SelectMany(PodsOn).Count(other => Has(rule.LabelSelector, other))),
        ];
        int here = nodes.Where(other => MatchesSelector(pod, other)
                && Domain(other, rule.TopologyKey) == Domain(node, rule.TopologyKey))
            .SelectMany(PodsOn).Count(other => Has(rule.LabelSelector, other));
        return Domain(node, rule.TopologyKey) is not null
            && here + (Has(rule.LabelSelector, pod) ? 1 : 0) - counts.Min() <= rule.MaxSkew;
    }

    private static bool Has(LabelSelector? selector, Pod pod) => LabelSelectors.Matches(selector, pod.Metadata.Labels);

    private static List<PodAffinityTerm> Refused(Pod pod) =>
        pod.Spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];

    private bool FitsAntiAffinity(Pod pod, Node node) =>
        Refused(pod).All(term => !PodsNear(node, term.TopologyKey).Any(other => Has(term.LabelSelector, other)))
        && running.All(entry => Refused(entry.Pod).All(term =>
            !Has(term.LabelSelector, pod) || !PodsNear(node, term.TopologyKey).Contains(entry.Pod)));

    private long FreeShare(Pod pod, Node node) => new[] { ("cpu", 100L), ("memory", 200L << 20) }.Sum(resource =>
    {
        long requested = PodsOn(node).Append(pod).Sum(pod => Request(pod, resource.Item1, resource.Item2));
        long all = Allocatable(node, resource.Item1);
        return requested > all ? 0 : (all - requested) * 100 / all;
    }) / 2;

    private long Balance(Pod pod, Node node)
    {
        double[] shares =
        [
            .. new[] { "cpu", "memory" }.Select(resource => Math.Min(
                1, (double)PodsOn(node).Append(pod).Sum(pod => Request(pod, resource)) / Allocatable(node, resource))),
        ];
        return (long)((1 - Math.Abs((shares[0] - shares[1]) / 2)) * 100);
    }

    private long[] ScoreSpread(Pod pod, Node[] fitting)
    {
        TopologySpreadConstraint[] rules =
        [
            .. (pod.Spec.TopologySpreadConstraints ?? []).Where(rule => rule.WhenUnsatisfiable == "ScheduleAnyway"),
        ];
        if (rules.Length == 0)
        {
            return new long[fitting.Length];
        }

        Node[] counted = [.. fitting.Where(node => rules.All(rule => Domain(node, rule.TopologyKey) is not null))];
        Dictionary<Node, long> scores = counted.ToDictionary(node => node, node => (long)Math.Round(
            rules.Sum(rule => ScoreSpread(pod, node, rule, counted)), MidpointRounding.AwayFromZero));
        long highest = scores.Values.DefaultIfEmpty().Max();
        long lowest = scores.Values.DefaultIfEmpty().Min();
        return
        [
            .. fitting.Select(node => !scores.TryGetValue(node, out long score) ? 0
                : highest == 0 ? 100
                : 100 * (highest + lowest - score) / highest),
        ];
    }

    private double ScoreSpread(Pod pod, Node node, TopologySpreadConstraint rule, Node[] counted)
    {
        TopologySpreadConstraint[] wishes =
            [.. pod.Spec.TopologySpreadConstraints!.Where(other => other.WhenUnsatisfiable == "ScheduleAnyway")];
        int domains = rule.TopologyKey == Hostname
            ? counted.Length
            : counted.Select(other => Domain(other, rule.TopologyKey)).Distinct().Count();
        int pods = nodes.Where(other => MatchesSelector(pod, other)
                && wishes.All(wish => Domain(other, wish.TopologyKey) is not null)
                && Domain(other, rule.TopologyKey) == Domain(node, rule.TopologyKey))
            .SelectMany(PodsOn).Count(other => Has(rule.LabelSelector, other));
        return (pods * Math.Log(domains + 2)) + rule.MaxSkew - 1;
    }

    private long[] ScoreAffinity(Pod pod, Node[] fitting)
    {
        long[] sums = [.. fitting.Select(node =>
            Preferences(pod).Sum(wish => wish.Weight * PodsNear(node, wish.Term.TopologyKey).Count(
                other => Has(wish.Term.LabelSelector, other)))
            + running.Sum(entry => Preferences(entry.Pod).Where(wish => Has(wish.Term.LabelSelector, pod)
                && PodsNear(node, wish.Term.TopologyKey).Contains(entry.Pod)).Sum(wish => wish.Weight)))];
        long highest = sums.Max();
        long lowest = sums.Min();
        return highest == lowest
            ? new long[sums.Length]
            : [.. sums.Select(sum => (long)(100 * ((double)(sum - lowest) / (highest - lowest))))];
    }

    private static IEnumerable<(PodAffinityTerm Term, long Weight)> Preferences(Pod pod) =>
        (pod.Spec.Affinity?.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [])
            .Select(wish => (wish.PodAffinityTerm, (long)wish.Weight))
            .Concat((pod.Spec.Affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [])
                .Select(wish => (wish.PodAffinityTerm, -(long)wish.Weight)));
}
