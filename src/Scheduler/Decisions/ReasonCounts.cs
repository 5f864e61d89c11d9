namespace Keelson.Scheduler.Decisions;

/// <summary>For how many nodes each reason holds.</summary>
internal sealed class ReasonCounts
{
    private Dictionary<string, int> _counts = new(StringComparer.Ordinal);

    public ReasonCounts Copy() => new() { _counts = new(_counts, StringComparer.Ordinal) };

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
