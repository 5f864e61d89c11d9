using System.Diagnostics;
using Keelson.Bench.Load.Reports;

namespace Keelson.Chaos.Faults;

/// <summary>Measures the time since the run started, and prefixes log lines with it.</summary>
internal sealed class RunClock(Action<string> report)
{
    private readonly long _began = Stopwatch.GetTimestamp();

    public TimeSpan Now => Stopwatch.GetElapsedTime(_began);

    public void Log(string text) =>
        report(string.Create(CultureInfo.InvariantCulture, $"{Now.TotalSeconds,6:0.0} s  {Screen.Plain(text)}"));
}
