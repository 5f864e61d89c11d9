using Microsoft.Extensions.Logging;

namespace Keelson.Operators.Running;

/// <summary>
/// Appends the values of the client's messages to their text. The host's console would otherwise say that a list has
/// failed, but neither which nor why.
/// </summary>
internal sealed class DetailLogger(ILogger inner) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        inner.Log(logLevel, eventId, state, exception, (values, error) => formatter(values, error) + string.Concat(
            from value in values as IEnumerable<KeyValuePair<string, object?>> ?? []
            where value.Key != "{OriginalFormat}"
            select $"; {value.Key}: {value.Value}"));
}
