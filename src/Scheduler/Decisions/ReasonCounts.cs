namespace Keelson.Scheduler.Decisions;

/// <summary>For how many nodes each reason holds.</summary>
internal sealed class ReasonCounts
{
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);

    /// <summary>New counts with those of both.</summary>
    public ReasonCounts Plus(ReasonCounts? other)
    {
        var sum = new ReasonCounts();
        foreach ((string reason, int nodes) in _counts.Concat(other?._counts ?? []))
        {
            sum.Add([reason], nodes);
        }

        return sum;
    }

    public void Add(IEnumerable<string> reasons, int nodes = 1)
    {
        foreach (string reason in reasons)
        {
            _counts[reason] = _counts.GetValueOrDefault(reason) + nodes;
        }
    }

    public override string ToString() => string.Join(", ", _counts.Where(static reason => reason.Value > 0)
        .Select(static reason => $"{reason.Value} {reason.Key}").Order(StringComparer.Ordinal));
}
