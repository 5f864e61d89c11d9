namespace Keelson.Chaos.Checking;

/// <summary>What the checks found, and how much they had to go on.</summary>
internal sealed class Findings
{
    /// <summary>Faults make calls fail too, so a rare kind may have failed a few times by chance.</summary>
    private const int FailuresMin = 5;

    private readonly Dictionary<Guarantee, (string? Refusal, (int Count, int Needed, string Unit)[] Basis)> _covered =
        [];

    private readonly Dictionary<Guarantee, string> _halted = [];
    private readonly Dictionary<Guarantee, string> _omitted = [];
    private readonly Dictionary<(Guarantee Guarantee, string Kind), (long Served, long Failed)> _kinds = [];

    public List<Anomaly> Anomalies { get; } = [];

    public List<CallSpan> Calls { get; } = [];

    /// <summary>Why a part of the history could not be checked; null if all was.</summary>
    public string? Shortfall { get; set; }

    public IEnumerable<GuaranteeResult> Results =>
        _covered.Keys.Union(Anomalies.Select(static each => each.Guarantee)).Order().Select(guarantee =>
            Anomalies.Find(each => each.Guarantee == guarantee) is { } first
                ? new GuaranteeResult(guarantee, GuaranteeState.Violated, first.Summary)
                : ResultOf(guarantee));

    /// <summary>A guarantee has held only if no call was refused, and each count reaches what is needed.</summary>
    /// <param name="refusal">The server's words, if it refused a call that the guarantee is about.</param>
    public void Cover(Guarantee guarantee, string? refusal, params (int Count, int Needed, string Unit)[] basis)
    {
        if (_covered.TryGetValue(guarantee, out var earlier))
        {
            refusal ??= earlier.Refusal;
            basis = [.. basis.Zip(earlier.Basis, static (now, then) =>
                now with { Count = int.CreateSaturating((long)now.Count + then.Count) })];
        }

        _covered[guarantee] = (refusal, basis);
    }

    /// <summary>A guarantee has not held if a kind of its calls has always failed.</summary>
    public void CountKind(Guarantee guarantee, string kind, bool isServed) =>
        AddKind((guarantee, kind), isServed ? (1, 0) : (0, 1));

    /// <summary>These checks have not seen the whole history, so no count makes them hold.</summary>
    public void Halt(string reason, params Guarantee[] guarantees) =>
        Array.ForEach(guarantees, guarantee => _halted.TryAdd(guarantee, reason));

    /// <summary>Lists a guarantee that this kind of run cannot check.</summary>
    public void Omit(Guarantee guarantee, string reason)
    {
        Cover(guarantee, null);
        _omitted[guarantee] = reason;
    }

    /// <summary>Adds the counts of a later stretch, and the first anomalies of each guarantee, but no calls.</summary>
    public void Include(Findings later, int perGuaranteeMax)
    {
        Shortfall ??= later.Shortfall;
        foreach ((Guarantee guarantee, string reason) in later._halted)
        {
            Halt(reason, guarantee);
        }

        foreach (var (guarantee, (refusal, basis)) in later._covered)
        {
            Cover(guarantee, refusal, basis);
        }

        foreach (var (kind, counts) in later._kinds)
        {
            AddKind(kind, counts);
        }

        foreach (IGrouping<Guarantee, Anomaly> kind in later.Anomalies.GroupBy(static each => each.Guarantee))
        {
            // One of each sort says more than the same one again.
            Anomalies.AddRange(kind.DistinctBy(static each => string.Concat(each.Summary.Where(char.IsLetter)))
                .Union(kind).Take(perGuaranteeMax - Anomalies.Count(each => each.Guarantee == kind.Key)));
        }
    }

    private void AddKind((Guarantee, string) kind, (long Served, long Failed) counts)
    {
        (long served, long failed) = _kinds.GetValueOrDefault(kind);
        _kinds[kind] = (served + counts.Served, failed + counts.Failed);
    }

    private string? FindFailingKinds(Guarantee guarantee)
    {
        string[] failing =
        [
            .. from each in _kinds
               where each.Key.Guarantee == guarantee && each.Value is { Served: 0, Failed: >= FailuresMin }
               select $"all {each.Value.Failed:N0} {each.Key.Kind} failed",
        ];
        return failing.Length > 0 ? string.Join(", ", failing) : null;
    }

    private GuaranteeResult ResultOf(Guarantee guarantee)
    {
        if (_omitted.TryGetValue(guarantee, out string? need))
        {
            return new(guarantee, GuaranteeState.NotExercised, need) { IsOutOfScope = true };
        }

        var (refusal, basis) = _covered[guarantee];
        if (refusal is not null)
        {
            return new(guarantee, GuaranteeState.NotServed, refusal);
        }

        string text = string.Join(", ", basis.Select(static each =>
            $"{each.Count:N0} {each.Unit}{(each.Count < each.Needed ? $" ({each.Needed} needed)" : "")}"));
        if ((_halted.GetValueOrDefault(guarantee) ?? FindFailingKinds(guarantee)) is { } reason)
        {
            return new(guarantee, GuaranteeState.NotExercised, $"{reason}; {text}");
        }

        bool isEnough = basis.All(static each => each.Count >= each.Needed);
        return new(guarantee, isEnough ? GuaranteeState.Held : GuaranteeState.NotExercised, text);
    }
}

internal sealed record GuaranteeResult(Guarantee Guarantee, GuaranteeState State, string Basis)
{
    /// <summary>Whether the run did not set out to check it. It then has no part in the exit code.</summary>
    public bool IsOutOfScope { get; init; }
}

/// <summary>What the report needs to know of a call.</summary>
/// <param name="HasWritten">Whether it was acknowledged as a change.</param>
/// <param name="Error">Why it has no answer; empty if it has one.</param>
internal sealed record CallSpan(string Member, TimeSpan Began, TimeSpan Ended, bool HasWritten, string Error)
{
    /// <summary>The revision in a store's answer.</summary>
    public long Revision { get; init; }
}
