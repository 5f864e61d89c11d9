namespace Keelson.Simulation;

/// <summary>
/// Runs a test with a range of seeds. The first few run in the test's own part, the others in the simulation part.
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
            var test = new TestCaseData(seed);
            yield return seed < first + basicCount ? test : test.SetCategory("Simulation");
        }
    }
}
