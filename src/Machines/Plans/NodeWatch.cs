namespace Keelson.Machines.Plans;

/// <summary>
/// Follows the new problems of single nodes during the watch of one version of a plan. Such a problem may be the
/// node's own, so it counts only if it comes with the release twice (decision 60). Times are the plan's age.
/// </summary>
internal sealed class NodeWatch(RolloutPlan plan)
{
    /// <summary>Examining all nodes starts a sandbox on each.</summary>
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromMinutes(10);

    /// <summary>A node that has lost its power is silent for about a minute, until the cluster marks it down.</summary>
    private static readonly TimeSpan SilenceMin = TimeSpan.FromMinutes(2);

    /// <summary>Those of the last examination, by their keys.</summary>
    private Dictionary<string, (Defect Problem, TimeSpan Since)> _problems = [];

    private TimeSpan _lastAt;

    public bool IsWell => _problems.Count == 0;

    /// <summary>The nodes to examine now: all from time to time and at the end, and else those that are ill.</summary>
    public IEnumerable<string> Due(TimeSpan age) =>
        Math.Floor(age / SweepPeriod) > Math.Floor(_lastAt / SweepPeriod)
        || (_lastAt < plan.WatchLeft && age >= plan.WatchLeft)
            ? plan.Begun
            : _problems.Values.Select(static each => each.Problem.Machine);

    public void See(Examination examination, TimeSpan age)
    {
        HashSet<string> known = [.. plan.Known!];
        HashSet<string> nodes = [.. plan.Begun.Except(plan.Pending).Where(examination.IsNode)];
        _problems = examination.Problems
            .Where(each => nodes.Contains(each.Machine) && each.Topic != Defect.Absence && !known.Contains(each.Key))
            .DistinctBy(static each => each.Key)
            .ToDictionary(
                static each => each.Key,
                each => (each, _problems.TryGetValue(each.Key, out var earlier) ? earlier.Since : age));
        _lastAt = age;
    }

    public RolloutVerdict Judge()
    {
        HashSet<string> doubted = [.. (plan.Doubts ?? []).Select(static doubt => doubt.Key)];
        Defect[] lasting =
        [
            .. from each in _problems.Values
               let lasted = _lastAt - each.Since
               where lasted >= plan.Release.Timeout && (each.Problem.Topic != Defect.Silence || lasted >= SilenceMin)
               select each.Problem,
        ];
        return Array.FindAll(lasting, problem => doubted.Contains(problem.Key)) is [_, ..] repeated
            ? new(HasPassed: false, $"a new problem has lasted twice after the last turn\n{Defect.Describe(repeated)}")
            : new(HasPassed: IsWell) { Doubts = lasting };
    }
}
