namespace Keelson.Chaos.Checking;

/// <summary>A violation of a guarantee.</summary>
/// <param name="At">When the violation became visible.</param>
/// <param name="Evidence">The calls, events or containers that contradict each other, a line each.</param>
internal sealed record Anomaly(Guarantee Guarantee, TimeSpan? At, string Summary, IReadOnlyList<string> Evidence)
{
    /// <summary>The last call among the evidence gives the time. Nulls are left out.</summary>
    public static Anomaly Of(Guarantee guarantee, string summary, params object?[] evidence) => new(
        guarantee,
        evidence.OfType<Call>().Max(static call => (TimeSpan?)TimeSpan.FromTicks(call.EndedAt)),
        summary,
        [.. evidence.OfType<object>().Select(static line => $"{line}")]);

    public override string ToString() =>
        string.Join("\n    ", Evidence.Prepend($"{GuaranteeText.Of(Guarantee).Name}: {Summary}"));
}
