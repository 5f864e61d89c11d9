using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Autoscalers;

/// <summary>
/// Computes a replica count from a metric and its target (kubernetes,
/// pkg/controller/podautoscaler/replica_calculator.go).
/// </summary>
/// <param name="pods">The pods of the autoscaler's target.</param>
/// <param name="tolerance">In each direction; see <see cref="AutoscalerOptions.Tolerance"/>.</param>
internal sealed class ReplicaCalculator(ScaledPods pods, (double Down, double Up) tolerance, Moment now)
{
    private const string NoPods = "no pods returned by selector while calculating replica count";

    /// <summary>For this long after a pod starts, only CPU samples taken since it became ready count.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromMinutes(5);

    /// <summary>
    /// An unready pod whose readiness last changed within this time of its start has never been ready.
    /// </summary>
    private static readonly TimeSpan ReadinessDelay = TimeSpan.FromSeconds(30);

    private int Current => pods.Scale.Spec.Replicas;

    /// <summary>For a target in percent of what the pods request.</summary>
    /// <param name="reading">Without an error.</param>
    /// <param name="resource">"cpu" or "memory".</param>
    /// <param name="container">Empty for the whole pod.</param>
    public ReplicaProposal ByUtilization(MetricReading reading, int percent, string resource, string container)
    {
        Groups groups = Sort(reading, resource);
        Dictionary<string, long> requests = [];
        if ((groups.Error ?? RequestedAmounts.Read(pods.All, resource, container, requests)) is { } error)
        {
            return ReplicaProposal.Failed(error);
        }

        Dictionary<string, long> known = groups.Values.Where(pair => requests.ContainsKey(pair.Key)).ToDictionary();
        if (known.Keys.All(name => requests[name] == 0))
        {
            return ReplicaProposal.Failed("no metrics returned matched known pods");
        }

        int Utilization(Dictionary<string, long> values) => int.CreateSaturating(
            Sum(values.Values) * 100 / Sum(values.Keys.Select(name => requests[name])));
        int replicas = Decide(
            groups with { Values = known },
            values => (double)Utilization(values) / percent,
            name => long.CreateSaturating((Int128)requests[name] * Math.Max(100, percent) / 100));
        return new ReplicaProposal(replicas, new MetricValueStatus
        {
            AverageUtilization = Utilization(known),
            AverageValue = AmountOf(Average(known), resource),
        });
    }

    /// <summary>For a target that is the average over the pods.</summary>
    /// <param name="reading">Without an error.</param>
    /// <param name="resource">Empty for a custom metric.</param>
    public ReplicaProposal ByAverage(MetricReading reading, Quantity target, string resource)
    {
        Groups groups = Sort(reading, resource);
        return groups.Error is { } error ? ReplicaProposal.Failed(error) : new ReplicaProposal(
            Decide(groups, values => (double)Average(values) / target.MilliValue, _ => target.MilliValue),
            new MetricValueStatus { AverageValue = AmountOf(Average(groups.Values), resource) });
    }

    /// <summary>For a Value target: a single value that falls as pods are added.</summary>
    public ReplicaProposal ByValue(long milli, Quantity target)
    {
        double ratio = (double)milli / target.MilliValue;
        int ready = pods.All.Count(static pod => pod.Status.Phase == "Running" && PodStates.IsReady(pod));
        var current = new MetricValueStatus { Value = AmountOf(milli, "") };
        return IsTolerated(ratio) ? new ReplicaProposal(Current, current)
            : pods.All.Count == 0 ? ReplicaProposal.Failed($"unable to calculate ready pods: {NoPods}")
            : new ReplicaProposal(RoundUp(ratio * ready), current);
    }

    /// <summary>For an AverageValue target: a single value that is divided among the pods.</summary>
    public ReplicaProposal ByShare(long milli, Quantity target)
    {
        int present = pods.Scale.Status.Replicas;
        double needed = (double)milli / target.MilliValue;
        long share = long.CreateSaturating(Math.Ceiling((double)milli / Math.Max(1, present)));
        return new ReplicaProposal(
            IsTolerated(needed / present) ? present : RoundUp(needed),
            new MetricValueStatus { AverageValue = AmountOf(share, "") });
    }

    private static int RoundUp(double replicas) => Math.Max(0, int.CreateSaturating(Math.Ceiling(replicas)));

    private static Int128 Sum(IEnumerable<long> values) =>
        values.Aggregate(Int128.Zero, static (sum, one) => sum + one);

    private static long Average(Dictionary<string, long> values) => (long)(Sum(values.Values) / values.Count);

    private static Quantity AmountOf(long milli, string resource) =>
        Quantity.OfMilli(milli, resource == "memory" ? QuantityFormat.BinarySI : QuantityFormat.DecimalSI);

    private bool IsTolerated(double ratio) => 1 - tolerance.Down <= ratio && ratio <= 1 + tolerance.Up;

    /// <summary>
    /// Pods without a usable value are assumed to dampen the change: idle when scaling up, fully used when scaling
    /// down. If that reverses the direction, nothing is scaled.
    /// </summary>
    private int Decide(Groups groups, Func<Dictionary<string, long>, double> ratioOf, Func<string, long> fullUseOf)
    {
        double ratio = ratioOf(groups.Values);
        List<string> unknown = ratio > 1 ? [.. groups.Missing, .. groups.Unready] : groups.Missing;
        if (unknown.Count == 0)
        {
            return IsTolerated(ratio) ? Current : RoundUp(ratio * groups.Ready);
        }

        Dictionary<string, long> assumed = new(groups.Values);
        foreach (string name in ratio is < 1 or > 1 ? unknown : [])
        {
            assumed[name] = ratio < 1 ? fullUseOf(name) : 0;
        }

        double newRatio = ratioOf(assumed);
        int replicas = RoundUp(newRatio * assumed.Count);
        bool isReversed = newRatio < 1 ? ratio > 1 || replicas > Current : ratio < 1 || replicas < Current;
        return IsTolerated(newRatio) || isReversed ? Current : replicas;
    }

    private Groups Sort(MetricReading reading, string resource)
    {
        var groups =
            new Groups(reading.Pods.ToDictionary(static pair => pair.Key, static pair => pair.Value.Milli), [], []);
        int ready = 0;
        foreach (Pod pod in pods.All)
        {
            string name = pod.Metadata.Name;
            bool isMeasured = reading.Pods.TryGetValue(name, out PodSample sample);
            if (pod.Metadata.DeletionTimestamp is not null || pod.Status.Phase == "Failed")
            {
                groups.Values.Remove(name);
            }
            else if (pod.Status.Phase == "Pending" || (isMeasured && resource == "cpu" && IsWarmingUp(pod, sample)))
            {
                groups.Values.Remove(name);
                groups.Unready.Add(name);
            }
            else if (isMeasured)
            {
                ready++;
            }
            else
            {
                groups.Missing.Add(name);
            }
        }

        return groups with
        {
            Ready = ready,
            Error = pods.All.Count == 0 ? NoPods
                : groups.Values.Count == 0 ? "did not receive metrics for targeted pods (pods might be unready)"
                : null,
        };
    }

    /// <summary>Many programs are busy while they start, which says nothing about their load.</summary>
    private bool IsWarmingUp(Pod pod, PodSample sample)
    {
        if (pod.Status.Conditions?.Find(static condition => condition.Type == "Ready") is not { } ready
            || pod.Status.StartTime is not { } start)
        {
            return true;
        }

        return now.Since(start) < WarmUp
            ? ready.Status == "False" || sample.From < ready.LastTransitionTime
            : ready.Status == "False" && !(ready.LastTransitionTime >= start + ReadinessDelay);
    }

    /// <param name="Values">The values that count, by pod.</param>
    /// <param name="Unready">Pods that are still starting.</param>
    /// <param name="Missing">Pods that run, and have no value.</param>
    private sealed record Groups(Dictionary<string, long> Values, List<string> Unready, List<string> Missing)
    {
        public int Ready { get; init; }

        public string? Error { get; init; }
    }
}
