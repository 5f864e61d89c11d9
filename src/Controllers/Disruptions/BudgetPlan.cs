using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Disruptions;

/// <summary>
/// Counts how many pods of a disruption budget may be evicted (kubernetes, pkg/controller/disruption/disruption.go).
/// </summary>
/// <remarks>
/// An eviction writes its pod into the status before it deletes it. So the pod does not count as healthy even if the
/// cache of pods is behind, and a status that was planned before the eviction meets a conflict.
/// </remarks>
internal sealed class BudgetPlan
{
    private const string Allowed = "DisruptionAllowed";

    /// <summary>An eviction that has not deleted its pod by then has failed.</summary>
    private static readonly TimeSpan DeletionMax = TimeSpan.FromMinutes(2);

    private readonly PodDisruptionBudget _budget;
    private readonly Pod[] _pods;
    private readonly Moment _now;
    private readonly Dictionary<string, DateTimeOffset?> _disrupted = new(StringComparer.Ordinal);
    private readonly List<PlannedEvent> _events = [];
    private TimeSpan? _again;

    private BudgetPlan(PodDisruptionBudget budget, Pod[] pods, Moment now) =>
        (_budget, _pods, _now) = (budget, pods, now);

    /// <param name="pods">Pods of the budget's namespace, including all that the budget selects.</param>
    /// <param name="hasSeenEvictions">
    /// They are as new as the budget's last eviction. Otherwise an evicted pod that is missing may be yet to come.
    /// </param>
    public static Plan Of(
        PodDisruptionBudget budget, IEnumerable<Pod> pods, bool hasSeenEvictions, OwnerScales owners, Moment now)
    {
        var plan = new BudgetPlan(budget, Select(budget.Spec.Selector, pods), now);
        plan.FindDisrupted(hasSeenEvictions);
        if (plan._pods.Length == 0)
        {
            plan._events.Add(PlannedEvent.Normal(budget, "NoPods", "No matching pods found"));
        }

        return budget.Spec switch
        {
            { MaxUnavailable: { } max } => plan.ByScale(
                owners, expected => Math.Max(0, expected - PodShares.Of(max, expected, roundsUp: true))),
            { MinAvailable: { Text: not null } min } =>
                plan.ByScale(owners, expected => PodShares.Of(min, expected, roundsUp: true)),
            { MinAvailable: { } min } => plan.Count(plan._pods.Length, min.Number),
            _ => plan.Count(expected: 0, desired: 0),
        };
    }

    private static Pod[] Select(LabelSelector? selector, IEnumerable<Pod> pods)
    {
        IReadOnlyList<LabelRequirement>? all = selector is null ? null : LabelSelectors.Read(selector);
        return [.. pods.Where(pod => all?.All(requirement => requirement.Matches(pod.Metadata.Labels)) == true)];
    }

    /// <summary>As Go prints a selector.</summary>
    private static string Describe(LabelSelector selector)
    {
        IEnumerable<string> labels = (selector.MatchLabels ?? [])
            .OrderBy(static label => label.Key, StringComparer.Ordinal)
            .Select(static label => $"{label.Key}: {label.Value},");
        IEnumerable<string> expressions = (selector.MatchExpressions ?? []).Select(static requirement =>
            $"LabelSelectorRequirement{{Key:{requirement.Key},Operator:{requirement.Operator},"
            + $"Values:[{string.Join(' ', requirement.Values ?? [])}],}},");
        return $"&LabelSelector{{MatchLabels:map[string]string{{{string.Concat(labels)}}},"
            + $"MatchExpressions:[]LabelSelectorRequirement{{{string.Concat(expressions)}}},}}";
    }

    private void FindDisrupted(bool hasSeenEvictions)
    {
        foreach ((string name, DateTimeOffset? evicted) in _budget.Status.DisruptedPods ?? [])
        {
            Pod? pod = Array.Find(_pods, pod => pod.Metadata.Name == name && pod.Metadata.DeletionTimestamp is null);
            TimeSpan left = evicted is { } date ? DeletionMax - _now.Since(date) : TimeSpan.Zero;
            if (left > TimeSpan.Zero && (pod is not null || !hasSeenEvictions))
            {
                _disrupted[name] = evicted;
                if (_again is null || left < _again)
                {
                    _again = left;
                }
            }
            else if (pod is not null)
            {
                _events.Add(PlannedEvent.Warning(
                    pod, "NotDeleted", $"Pod was expected by PDB {ObjectKey.Of(_budget)} to be deleted but it wasn't"));
            }
        }
    }

    private Plan ByScale(OwnerScales owners, Func<int, int> desiredOf) => owners.Sum(
        _pods,
        expected =>
        {
            if (Array.Exists(_pods, static pod => OwnerReferences.ControllerOf(pod) is null))
            {
                _events.Add(PlannedEvent.Warning(
                    _budget,
                    "UnmanagedPods",
                    $"Pods selected by this PodDisruptionBudget (selector: {Describe(_budget.Spec.Selector!)}) were "
                    + "found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which "
                    + "may result in undefined behavior. To account for these pods please set \".spec.minAvailable\" "
                    + "field of the PDB to an integer value."));
            }

            return Count(expected, desiredOf(expected));
        },
        Fail);

    private Plan Count(int expected, int desired)
    {
        PodDisruptionBudget next = _budget.Clone();
        PodDisruptionBudgetStatus status = next.Status;
        status.ObservedGeneration = _budget.Metadata.Generation;
        status.DisruptedPods = _disrupted.Count > 0 ? _disrupted : null;
        status.ExpectedPods = expected;
        status.DesiredHealthy = desired;
        status.CurrentHealthy = _pods.Count(pod => pod.Metadata.DeletionTimestamp is null
            && PodStates.IsReady(pod) && !_disrupted.ContainsKey(pod.Metadata.Name));
        status.DisruptionsAllowed = expected > 0 ? Math.Max(0, status.CurrentHealthy - desired) : 0;
        SetCondition(status, status.DisruptionsAllowed > 0 ? "SufficientPods" : "InsufficientPods", "");
        return new Plan { Writes = WriteStatus(next), Events = _events, RequeueAfter = _again };
    }

    /// <summary>If the pods cannot be counted, no disruption is allowed.</summary>
    private Plan Fail(string why)
    {
        PodDisruptionBudget next = _budget.Clone();
        next.Status.DisruptionsAllowed = 0;
        SetCondition(next.Status, "SyncFailed", why);
        string message = $"Failed to calculate the number of expected pods: {why}";
        return new Plan
        {
            Writes = WriteStatus(next),
            Events = [PlannedEvent.Warning(_budget, "CalculateExpectedPodCountFailed", message)],
        };
    }

    private void SetCondition(PodDisruptionBudgetStatus status, string reason, string message)
    {
        Condition? condition = (status.Conditions ??= []).Find(static condition => condition.Type == Allowed);
        if (condition is null)
        {
            status.Conditions.Add(condition = new Condition { Type = Allowed });
        }

        string truth = status.DisruptionsAllowed > 0 ? "True" : "False";
        if (condition.Status != truth)
        {
            condition.LastTransitionTime = _now.Date;
        }

        (condition.Status, condition.Reason, condition.Message) = (truth, reason, message);
        condition.ObservedGeneration = status.ObservedGeneration;
    }

    private Write[] WriteStatus(PodDisruptionBudget next) =>
        next.Status.DeepEquals(_budget.Status) ? [] : [new Write.UpdateStatus(next)];
}
