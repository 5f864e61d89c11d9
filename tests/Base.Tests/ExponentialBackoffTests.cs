namespace Keelson.Base.Tests;

public sealed class ExponentialBackoffTests
{
    private static readonly ExponentialBackoff Pause = new(TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(20));

    [TestCase(0, ExpectedResult = 3)]
    [TestCase(3, ExpectedResult = 6)]
    [TestCase(12, ExpectedResult = 20)]
    [TestCase(20, ExpectedResult = 20)]
    public double After_APause_IsTwiceThatWithinTheLimits(int seconds) =>
        Pause.After(TimeSpan.FromSeconds(seconds)).TotalSeconds;

    [TestCase(1, ExpectedResult = 3)]
    [TestCase(3, ExpectedResult = 12)]
    [TestCase(4, ExpectedResult = 20)]
    [TestCase(int.MaxValue, ExpectedResult = 20)]
    public double AfterFailures_InARow_DoublesUpToTheLimit(int count) => Pause.AfterFailures(count).TotalSeconds;
}
