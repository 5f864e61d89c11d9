using Keelson.Tools.Changes;
using Microsoft.Extensions.Logging;

namespace Keelson.Tools.Keys.Sources;

/// <summary>Prints which server fails or is back. A watch waits through an outage, and would seem idle.</summary>
internal sealed class ServerNotes : ILoggerFactory, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        Console.Error.WriteLine(TerminalText.Escape(formatter(state, exception)));

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
        // Standard error stays open.
    }
}
