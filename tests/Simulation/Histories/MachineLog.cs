using Microsoft.Extensions.Logging;

namespace Keelson.Simulation.Histories;

/// <summary>What a machine prints. Warnings and errors are for its operator, and all is for the journal.</summary>
internal sealed class MachineLog(HistoryStage stage, string name) : ILogger
{
    private readonly HashSet<string> _printed = [];

    /// <summary>Whether a warning or an error since the last <see cref="Clear"/> has these words.</summary>
    public bool Says(string words) => _printed.Any(line => line.Contains(words, StringComparison.Ordinal));

    public void Clear() => _printed.Clear();

    public void Print(string line)
    {
        if (_printed.Add(line))
        {
            stage.Tell($"{name}: {line}");
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        var fields = (IEnumerable<KeyValuePair<string, object?>>)state!;
        string line = $"{eventId.Name} {string.Join(' ', fields.SkipLast(1).Select(static field => field.Value))}";
        if (logLevel >= LogLevel.Warning)
        {
            Print(line);
        }
        else
        {
            stage.Tell($"{name}: {line}");
        }
    }
}
