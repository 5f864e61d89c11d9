namespace Keelson.Chaos.Masters.Judging;

/// <summary>A violation.</summary>
/// <param name="Promise">What was broken.</param>
/// <param name="At">When that showed.</param>
/// <param name="Summary">How.</param>
/// <param name="Evidence">The calls, events or containers that contradict each other, a line each.</param>
internal sealed record BrokenPromise(Promise Promise, TimeSpan At, string Summary, IReadOnlyList<string> Evidence)
{
    public override string ToString() => string.Join("\n    ", Evidence.Prepend($"{Promise}: {Summary}"));
}
