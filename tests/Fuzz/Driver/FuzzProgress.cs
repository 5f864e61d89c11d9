using System.Diagnostics;

namespace Keelson.Fuzz.Driver;

/// <summary>Ends a long run after its duration, and reports progress every few seconds.</summary>
internal sealed class FuzzProgress(FuzzDriver driver, FuzzTarget target, TimeSpan duration)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private TimeSpan _next = ReportInterval;

    public bool ShouldContinue()
    {
        TimeSpan elapsed = _watch.Elapsed;
        if (elapsed >= _next)
        {
            _next = elapsed + ReportInterval;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{target}: {elapsed.TotalSeconds:F0} of {duration.TotalSeconds:F0} s, {driver.Inputs} inputs"));
        }

        return elapsed < duration;
    }
}
