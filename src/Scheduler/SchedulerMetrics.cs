using System.Diagnostics.Metrics;
using Keelson.Client.Metrics;

namespace Keelson.Scheduler;

/// <summary>The scheduler's metrics, under kube-scheduler's names (kubernetes, pkg/scheduler/metrics).</summary>
internal sealed class SchedulerMetrics(Meter meter)
{
    /// <summary>Higher counts share a series.</summary>
    private const int AttemptsMax = 15;

    private static readonly double[] Bounds = MetricFamilies.Exponential(0.001, 2, 15);

    private readonly Histogram<double> _searches = meter.Histograms(
        "scheduler_scheduling_algorithm_duration_seconds", "Time to choose a node for a pod.", Bounds)[""];

    private readonly MetricFamily<Counter<long>> _attempts =
        meter.Counters("scheduler_schedule_attempts_total", "Attempts to schedule a pod.", "profile", "result");

    private readonly MetricFamily<Histogram<double>> _attemptSeconds = meter.Histograms(
        "scheduler_scheduling_attempt_duration_seconds",
        "Time of an attempt, with its binding.",
        Bounds,
        "profile",
        "result");

    private readonly MetricFamily<Histogram<double>> _podSeconds = meter.Histograms(
        "scheduler_pod_scheduling_sli_duration_seconds",
        "Time from when a pod is queued until it is bound.",
        MetricFamilies.Exponential(0.01, 2, 20),
        "attempts");

    public void Searched(TimeSpan took) => _searches.Record(took);

    /// <param name="result">"scheduled", "unschedulable" or "error".</param>
    public void Attempted(string profile, string result, TimeSpan took)
    {
        _attempts[profile, result].Add(1);
        _attemptSeconds[profile, result].Record(took);
    }

    public void Scheduled(int attempts, TimeSpan waited) =>
        _podSeconds[attempts < AttemptsMax ? $"{attempts}" : $"{AttemptsMax}+"].Record(waited);
}
