namespace Keelson.Chaos.Checking;

/// <summary>
/// Finds kinds of calls that a store has served at first and then no longer, as after a fault. Only calls that began
/// without a fault count.
/// </summary>
/// <param name="wasCalm">Whether the cluster was without a fault or an election at a time.</param>
internal sealed class LastingRefusals(Predicate<TimeSpan> wasCalm)
{
    private const int RefusalsMin = 10;

    private readonly Dictionary<(Guarantee Guarantee, string Kind), TimeSpan> _lastServed = [];
    private readonly List<((Guarantee Guarantee, string Kind) Of, TimeSpan Began)> _refused = [];

    public void Add(Guarantee guarantee, string kind, TimeSpan began, bool isServed)
    {
        if (isServed && began >= _lastServed.GetValueOrDefault((guarantee, kind)))
        {
            _lastServed[(guarantee, kind)] = began;
        }
        else if (!isServed && wasCalm(began))
        {
            _refused.Add(((guarantee, kind), began));
        }
    }

    public void Report(Findings findings)
    {
        var lasting = _refused.Where(each => _lastServed.TryGetValue(each.Of, out TimeSpan last) && each.Began > last)
            .CountBy(static each => each.Of).Where(static each => each.Value >= RefusalsMin)
            .OrderByDescending(static each => each.Value);
        foreach (((Guarantee guarantee, string kind), int count) in lasting)
        {
            findings.Halt($"the last {count:N0} {kind} failed without a fault", guarantee);
        }
    }
}
