namespace Keelson.Chaos.Checking;

/// <summary>Judges the times at which all members lost their power. While one keeps it, it hides a loss.</summary>
internal sealed class DurabilityChecker
{
    private readonly List<TimeSpan> _unchecked = [];
    private bool _hasCuts;

    /// <param name="ended">When the members were started again.</param>
    public void AddCut(TimeSpan ended)
    {
        _unchecked.Add(ended);
        _hasCuts = true;
    }

    /// <summary>A store that has lost its last writes gives their revisions away again.</summary>
    public void Check(Findings stretch)
    {
        foreach (TimeSpan cut in _unchecked)
        {
            CallSpan[] writes = [.. stretch.Calls.Where(static call => call.HasWritten)];
            CallSpan? before = writes.Where(call => call.Ended < cut).MaxBy(static call => call.Revision);
            CallSpan? after = writes.Where(call => call.Began > cut).MinBy(static call => call.Revision);
            int judged = before is null || after is null ? 0 : 1;
            stretch.Cover(Guarantee.NothingLost, null, (judged, 1, "power cut(s) of all members between writes"));
            if (after?.Revision <= before?.Revision)
            {
                stretch.Anomalies.Add(new(
                    Guarantee.NothingLost, cut, "a power cut lost acknowledged writes", [Show(before), Show(after)]));
            }
        }

        _unchecked.Clear();

        static string Show(CallSpan write) =>
            $"{write.Ended.TotalSeconds:0.000} s at {write.Member}: a write got revision {write.Revision}";
    }

    /// <summary>Other losses show only in the replay, so durability holds only together with that.</summary>
    public void Conclude(Findings run)
    {
        if (!_hasCuts)
        {
            run.Omit(Guarantee.NothingLost, "it needs a PowerLoss of all launched members");
        }
        else if (run.Results.Any(static each =>
            each is { Guarantee: Guarantee.Linearizable or Guarantee.Converges, State: not GuaranteeState.Held }))
        {
            run.Halt("it needs linearizability and recovery to hold", Guarantee.NothingLost);
        }
    }
}
