using Keelson.Client;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.Local;

/// <summary>A log that also shows failures of background work in <c>keelson status</c> until they end.</summary>
internal sealed class TroubleLog(ILogger inner, LastingFailures failures) : IRecoveryLog
{
    /// <summary>The same context, with such a log for every component.</summary>
    public static HostContext AddTo(HostContext context, LastingFailures failures) =>
        context with { LoggerOf = name => new TroubleLog(context.LoggerOf(name), failures) };

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning || inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name is { } kind && failures.Knows(kind) && !IsPassing(exception)
            && state is IEnumerable<KeyValuePair<string, object?>> fields)
        {
            string[] values =
            [
                .. fields.Where(static field => field.Key != "{OriginalFormat}").Select(field => $"{field.Value}"),
                .. exception is null ? [] : (string[])[exception.Message],
            ];
            failures.Add(kind, formatter(state, exception), values);
        }

        if (inner.IsEnabled(logLevel))
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }

    public void Forget(string failure, string? subject)
    {
        failures.Forget(failure, subject);
        inner.Recovered(failure, subject);
    }

    /// <summary>Status finds an outage of the API by itself, and a race with another writer is no trouble.</summary>
    private static bool IsPassing(Exception? exception) =>
        exception is HttpRequestException or ApiException { Code: 404 or 409 or 429 or >= 500 };
}
