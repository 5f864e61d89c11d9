using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Logging;

/// <summary>
/// One JSON object per line in the shape of etcd's logs: level, ts, caller, msg, then the structured fields. Lines are
/// written whole, in order, and at once: a line lost in a crash would be the one that explains it.
/// </summary>
[SuppressMessage("Usage", "CA2213", Justification = "The stream belongs to the caller.")]
public sealed class JsonLineLogger : ILogger, IDisposable
{
    private const string TemplateKey = "{OriginalFormat}";
    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'";

    /// <summary>Longer text is truncated: what clients send may end up in a line.</summary>
    private const int TextCharactersMax = 4096;

    private readonly Lock _lock = new();
    private readonly ArrayBufferWriter<byte> _line = new(1024);
    private readonly Utf8JsonWriter _json;
    private readonly Stream _output;
    private readonly TimeProvider _time;
    private readonly string _caller;

    /// <param name="output">Not owned; flushed after every line.</param>
    /// <param name="level">etcd's name of the lowest level that is written.</param>
    /// <param name="caller">Which part of the program writes.</param>
    /// <param name="time">Where ts comes from.</param>
    public JsonLineLogger(Stream output, string level, string caller, TimeProvider time)
    {
        bool isKnown = LogLevels.TryParse(level, out LogLevel minimum);
        Invariant.Require(isKnown);
        Minimum = minimum;
        _output = output;
        _caller = caller;
        _time = time;
        _json = new Utf8JsonWriter(_line, new JsonWriterOptions
        {
            // Log lines are read by people: quotes, umlauts and comparisons stay what they are.
            Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        });
    }

    /// <summary>The lowest level that is written; may change at any time.</summary>
    public LogLevel Minimum { get; set; }

    /// <summary>
    /// Whether the common fields are written as tab-separated text, and only the structured fields as JSON (zap's
    /// console encoder).
    /// </summary>
    public bool IsConsole { get; init; }

    /// <summary>The cause in the last critical line, for a program that then ends; null if there was none.</summary>
    internal string? LastCriticalCause { get; private set; }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= Minimum && logLevel != LogLevel.None;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) => Write(_caller, logLevel, state, exception, formatter);

    /// <summary>For another part of the program, whose lines go into the same log.</summary>
    public ILogger For(string caller) => new CallerLogger(this, caller);

    public void Dispose() => _json.Dispose();

    private void Write<TState>(
        string caller,
        LogLevel logLevel,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
        {
            return;
        }

        lock (_lock)
        {
            _line.ResetWrittenCount();
            _json.Reset();
            var fields = state as IReadOnlyList<KeyValuePair<string, object?>>;
            string message = Truncate(fields is null ? formatter(state, exception) : MessageOf(fields));
            if (logLevel == LogLevel.Critical)
            {
                LastCriticalCause = exception?.Message
                    ?? fields?.FirstOrDefault(static field => field.Key == "reason").Value as string ?? message;
            }

            string time = _time.GetUtcNow().UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);
            if (IsConsole)
            {
                string text = $"{time}\t{LogLevels.NameOf(logLevel)}\t{caller}\t{message.ReplaceLineEndings(" ")}\t";
                Encoding.UTF8.GetBytes(text, _line);
            }

            _json.WriteStartObject();
            if (!IsConsole)
            {
                _json.WriteString("level", LogLevels.NameOf(logLevel));
                _json.WriteString("ts", time);
                _json.WriteString("caller", caller);
                _json.WriteString("msg", message);
            }

            WriteFields(fields ?? []);
            WriteException(exception);
            _json.WriteEndObject();
            _json.Flush();
            _line.Write("\n"u8);
            _output.Write(_line.WrittenSpan);
            _output.Flush();
        }
    }

    private static string MessageOf(IEnumerable<KeyValuePair<string, object?>> fields) =>
        fields.FirstOrDefault(static field => field.Key == TemplateKey).Value?.ToString() ?? "";

    private void WriteFields(IReadOnlyList<KeyValuePair<string, object?>> fields)
    {
        foreach (KeyValuePair<string, object?> field in fields)
        {
            if (field.Key != TemplateKey)
            {
                _json.WritePropertyName(ToKebab(field.Key));
                WriteValue(field.Value);
            }
        }
    }

    private void WriteValue(object? value)
    {
        switch (value)
        {
            case null:
                _json.WriteNullValue();
                break;
            case bool boolean:
                _json.WriteBooleanValue(boolean);
                break;
            case int or long:
                _json.WriteNumberValue(Convert.ToInt64(value, CultureInfo.InvariantCulture));
                break;
            case string text:
                _json.WriteStringValue(Truncate(text));
                break;
            case TimeSpan duration:
                _json.WriteStringValue(
                    string.Create(CultureInfo.InvariantCulture, $"{duration.TotalMilliseconds:0.###}ms"));
                break;
            case IEnumerable list:
                WriteList(list);
                break;
            default:
                _json.WriteStringValue(Truncate(Convert.ToString(value, CultureInfo.InvariantCulture) ?? ""));
                break;
        }
    }

    private void WriteList(IEnumerable list)
    {
        _json.WriteStartArray();
        foreach (object? item in list)
        {
            WriteValue(item);
        }

        _json.WriteEndArray();
    }

    private void WriteException(Exception? exception)
    {
        if (exception is not null)
        {
            _json.WriteString("error", Truncate(exception.Message));
            _json.WriteString("errorVerbose", Truncate(exception.ToString()));
        }
    }

    private static string Truncate(string text) =>
        text.Length <= TextCharactersMax ? text : string.Concat(text.AsSpan(0, TextCharactersMax), "…");

    /// <summary>localMemberId → local-member-id, as etcd writes its keys.</summary>
    private static string ToKebab(string key)
    {
        var kebab = new StringBuilder(key.Length + 4);
        foreach (char letter in key)
        {
            if (char.IsAsciiLetterUpper(letter) && kebab.Length > 0)
            {
                kebab.Append('-');
            }

            kebab.Append(char.ToLowerInvariant(letter));
        }

        return kebab.ToString();
    }

    private sealed class CallerLogger(JsonLineLogger whole, string caller) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => whole.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => whole.Write(caller, logLevel, state, exception, formatter);
    }
}
