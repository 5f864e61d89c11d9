namespace Keelson.Client.Tests;

/// <summary>Goal: background work never ends unnoticed.</summary>
public sealed class BackgroundLoopsTests
{
    [TestCase(typeof(InvalidOperationException))]
    [TestCase(typeof(TaskCanceledException))]
    public async Task Loop_ThatThrows_IsLogged_AndStartedAgain(Type failure)
    {
        var time = new VirtualTime();
        using var loggers = new RecordingLoggers();
        using var stop = new CancellationTokenSource();
        var restarted = new TaskCompletionSource();
        int starts = 0;
        Task running = new BackgroundLoops(time, loggers.CreateLogger("node"), stop.Token).RunAsync(token =>
        {
            if (++starts == 1)
            {
                throw (Exception)Activator.CreateInstance(failure)!;
            }

            restarted.SetResult();
            return Task.Delay(Timeout.Infinite, token);
        });
        Assert.That(time.RunNextTimer());
        await restarted.Task;
        await stop.CancelAsync();
        await running;
        Assert.That(loggers.Lines, Is.EqualTo(["node: background work failed unexpectedly; starting it again"]));
    }
}
