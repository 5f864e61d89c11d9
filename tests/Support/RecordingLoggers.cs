using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Keelson.Support;

/// <summary>Keeps lines as a console would show them.</summary>
public sealed class RecordingLoggers : ILoggerProvider
{
    public ConcurrentQueue<string> Lines { get; } = [];

    /// <summary>Of each line, the values with their names: messages need not have them in their text.</summary>
    public ConcurrentQueue<string> Values { get; } = [];

    /// <summary>Called after each line, on the thread that logs it.</summary>
    public Action? Logged { get; set; }

    public ILogger CreateLogger(string categoryName) => new Recorder(categoryName, this);

    public void Dispose()
    {
    }

    private sealed class Recorder(string category, RecordingLoggers all) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            all.Lines.Enqueue($"{category}: {formatter(state, exception)}");
            all.Values.Enqueue(string.Join(' ', state as IEnumerable<KeyValuePair<string, object?>> ?? []));
            all.Logged?.Invoke();
        }
    }
}
