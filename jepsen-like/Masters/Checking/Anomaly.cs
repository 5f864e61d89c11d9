namespace Keelson.Chaos.Masters.Checking;

/// <summary>A violation of a guarantee.</summary>
/// <param name="At">When the violation became visible.</param>
/// <param name="Evidence">The calls, events or containers that contradict each other, a line each.</param>
internal sealed record Anomaly(Guarantee Guarantee, TimeSpan At, string Summary, IReadOnlyList<string> Evidence)
{
    public override string ToString() => string.Join("\n    ", Evidence.Prepend($"{Guarantee}: {Summary}"));
}
