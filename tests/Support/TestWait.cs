namespace Keelson.Support;

/// <summary>The time limit for tests that wait for other threads. Only a hang exceeds it.</summary>
public static class TestWait
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <param name="condition">The condition, which is checked repeatedly.</param>
    /// <param name="what">The name of the condition, for the error message.</param>
    public static async Task UntilAsync(Func<bool> condition, string what)
    {
        using var timeout = new CancellationTokenSource(Limit);
        while (!condition())
        {
            Assert.That(timeout.IsCancellationRequested, Is.False, what);
            await Task.Delay(1);
        }
    }
}
