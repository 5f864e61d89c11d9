using System.Collections;
using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Keelson.Cluster;

/// <summary>
/// Appends the structured fields to each message: the member's messages are etcd's and contain no values, and the
/// loggers of programs write only the message. Messages about the server are reworded for an embedded member.
/// </summary>
internal sealed class FieldsLogger(ILogger inner) : ILogger
{
    private const string TemplateKey = "{OriginalFormat}";

    /// <summary>Replacement texts, by the event ids of the server's messages.</summary>
    private static readonly Dictionary<int, string> MemberTexts = new()
    {
        [2] = "starting this program's member",
        [7] = "the member is ready",
        [8] = "stopping this program's member",
        [9] = "closed this program's member",
        [71] = "still waiting for a majority of members",
    };

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        inner.Log(
            logLevel,
            eventId,
            state,
            exception,
            (state, exception) =>
                (MemberTexts.GetValueOrDefault(eventId.Id) ?? formatter(state, exception)) + FieldsOf(state));

    private static string FieldsOf(object? state)
    {
        IEnumerable<KeyValuePair<string, object?>> fields = state as IReadOnlyList<KeyValuePair<string, object?>> ?? [];
        string text = string.Join(", ", fields.Where(static field => field.Key != TemplateKey)
            .Select(static field => (field.Key, Text: TextOf(field.Value))).Where(static field => field.Text.Length > 0)
            .Select(static field => $"{field.Key} {field.Text}"));
        return text.Length == 0 ? "" : $": {text}";
    }

    private static string TextOf(object? value) => value is IEnumerable and not string
        ? string.Join(' ', ((IEnumerable)value).Cast<object?>())
        : string.Create(CultureInfo.InvariantCulture, $"{value}");
}
