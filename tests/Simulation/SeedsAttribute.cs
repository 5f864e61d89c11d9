namespace Keelson.Simulation;

/// <summary>
/// Runs a test with a range of seeds. <c>make test</c> runs the first few, and the simulation part the others.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SeedsAttribute(int first, int last, int basicCount)
    : TestCaseSourceAttribute(typeof(SeedsAttribute), nameof(Cases), [first, last, basicCount])
{
    public int First { get; } = first;

    public int Last { get; } = last;

    public int BasicCount { get; } = basicCount;

    private static IEnumerable<TestCaseData> Cases(int first, int last, int basicCount)
    {
        for (int seed = first; seed <= last; seed++)
        {
            yield return new TestCaseData(seed).SetCategory(seed < first + basicCount ? "Basic" : "Simulation");
        }
    }
}
