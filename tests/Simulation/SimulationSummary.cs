using System.Diagnostics;
using System.Globalization;
using Keelson.Simulation.OneNode;

namespace Keelson.Simulation;

/// <summary>
/// Sums up the results of a long run over all workers, reports progress every few seconds, and ends the run after its
/// duration.
/// </summary>
internal sealed class SimulationSummary(string kind, SeedLedger ledger, TimeSpan duration)
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly ulong _first = ledger.Next;
    private readonly long[] _faults = new long[Enum.GetValues<NodeFault>().Length];
    private TimeSpan _next = ProgressInterval;
    private long _seeds;
    private long _virtualSeconds;
    private long _events;
    private long _calls;
    private long _watchItems;
    private long _expired;
    private long _boots;

    /// <summary>Seeds with a violation.</summary>
    public List<ulong> Failed { get; } = [];

    public bool IsOver => _watch.Elapsed >= duration;

    private double VirtualHours => _virtualSeconds / 3600.0;

    private ulong Last => ledger.Next - 1;

    private ulong Total => ledger.Next - ledger.First;

    private ulong Clean => Math.Min(Total, Last - ledger.LastFailed);

    private string Verdict => Failed.Count == 0
        ? "all promises kept"
        : $"FAILED: {string.Join(' ', Failed.Order())}; replay with make simulate KIND={kind} SEED=n";

    public void Add(SeedReport report)
    {
        lock (_lock)
        {
            ledger.Finish(report);
            _seeds++;
            _virtualSeconds += report.VirtualMicroseconds / 1_000_000;
            _events += report.Events;
            _calls += report.Calls.All;
            _watchItems += report.WatchItems;
            _expired += report.ExpiredLeases;
            _boots += report.Boots;
            for (int fault = 0; fault < report.Faults.Count; fault++)
            {
                _faults[fault] += report.Faults[fault];
            }

            if (report.Violation is not null)
            {
                Failed.Add(report.Seed);
                Console.WriteLine($"{report}\nreplay: make simulate KIND={kind} SEED={report.Seed}");
            }

            ReportProgress();
        }
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        {kind}: {_seeds} seeds from {_first}, {VirtualHours:F1} virtual hours in {_watch.Elapsed.TotalSeconds:F0} s
        {_events} events, {_calls} calls, {_watchItems} watch items, {_expired} leases expired, {_boots} starts
        faults: {SeedReport.Describe(_faults)}
        in all {Total} seeds, {ledger.VirtualHours:F1} virtual hours; the last {Clean} were clean
        {Verdict}
        """);

    private void ReportProgress()
    {
        TimeSpan elapsed = _watch.Elapsed;
        if (elapsed >= _next)
        {
            _next = elapsed + ProgressInterval;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{kind}: {elapsed.TotalSeconds:F0} of {duration.TotalSeconds:F0} s: {_seeds} seeds, "
                + $"{VirtualHours:F1} virtual hours, {Failed.Count} failed"));
        }
    }
}
