using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.Rpc.Tests;

/// <summary>Goal: background work never ends unnoticed.</summary>
public sealed class ServerLoopsTests
{
    [TestCase(typeof(InvalidOperationException))]
    [TestCase(typeof(TaskCanceledException))]
    public async Task Loop_ThatThrows_IsLogged_AndStartedAgain(Type failure)
    {
        var logger = new ExceptionLog();
        using var stop = new CancellationTokenSource();
        int starts = 0;
        await new ServerLoops(new InstantTime(), logger, stop.Token).RunAsync(async token =>
        {
            await (++starts == 1 ? throw (Exception)Activator.CreateInstance(failure)! : stop.CancelAsync());
            token.ThrowIfCancellationRequested();
        });
        Assert.That((starts, logger.Single()?.GetType()), Is.EqualTo((2, failure)));
    }

    private sealed class ExceptionLog : List<Exception?>, ILogger
    {
        public IDisposable? BeginScope<T>(T state)
            where T : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<T>(
            LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            Add(exception);
    }
}
