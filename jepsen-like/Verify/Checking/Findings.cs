namespace Keelson.Chaos.Checking;

/// <summary>What the checks found, and how much they had to go on.</summary>
internal sealed class Findings
{
    private readonly Dictionary<Guarantee, GuaranteeResult> _covered = [];

    public List<Anomaly> Anomalies { get; } = [];

    public List<CallSpan> Calls { get; } = [];

    /// <summary>Why a part of the history could not be checked; null if all was.</summary>
    public string? Shortfall { get; set; }

    public IEnumerable<GuaranteeResult> Results =>
        _covered.Keys.Union(Anomalies.Select(static each => each.Guarantee)).Order().Select(guarantee =>
            Anomalies.Find(each => each.Guarantee == guarantee) is { } first
                ? new GuaranteeResult(guarantee, GuaranteeState.Violated, first.Summary)
                : _covered[guarantee]);

    /// <summary>A guarantee has held only if no call was refused, and each count reaches what is needed.</summary>
    /// <param name="refusal">The server's words, if it refused a call that the guarantee is about.</param>
    public void Cover(Guarantee guarantee, string? refusal, params (int Count, int Needed, string Unit)[] basis)
    {
        string text = string.Join(", ", basis.Select(static each =>
            $"{each.Count:N0} {each.Unit}{(each.Count < each.Needed ? $" ({each.Needed} needed)" : "")}"));
        _covered[guarantee] = refusal is null && basis.All(static each => each.Count >= each.Needed)
            ? new(guarantee, GuaranteeState.Held, text)
            : new(guarantee, refusal is null ? GuaranteeState.NotExercised : GuaranteeState.NotServed, refusal ?? text);
    }
}

internal sealed record GuaranteeResult(Guarantee Guarantee, GuaranteeState State, string Basis);

/// <summary>What the report needs to know of a call.</summary>
/// <param name="HasWritten">Whether it was acknowledged as a change.</param>
/// <param name="Error">Why it has no answer; empty if it has one.</param>
internal sealed record CallSpan(string Member, TimeSpan Began, TimeSpan Ended, bool HasWritten, string Error);
