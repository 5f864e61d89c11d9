using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Probes;

namespace Keelson.NodeAgent.Workers;

/// <summary>Probes one attempt of a container again and again.</summary>
internal sealed class ProbeLoop(IProber prober, TimeProvider time, ProbeTarget target, Probe probe)
{
    /// <summary>Called with every result, even before a threshold is reached.</summary>
    public required Action<ProbeAnswer> OnResult { get; init; }

    /// <summary>Ends when nothing that it can find matters any more.</summary>
    /// <param name="kind">What the probe is for.</param>
    /// <param name="start">When the container started.</param>
    /// <param name="decide">Receives each new verdict.</param>
    /// <param name="cancellation">The container has ended.</param>
    public async Task RunAsync(
        ProbeKind kind, DateTimeOffset start, Action<bool> decide, CancellationToken cancellation)
    {
        // A start in the future means that the clock was set back.
        TimeSpan age = time.GetUtcNow() - start;
        TimeSpan delay = TimeSpan.FromSeconds(probe.InitialDelaySeconds) - (age > TimeSpan.Zero ? age : TimeSpan.Zero);
        if (delay > TimeSpan.Zero)
        {
            await TimerDelays.DelayAsync(delay, time, cancellation);
        }

        TimeSpan period = Seconds.ToTimeSpan(Math.Max(1, probe.PeriodSeconds));
        ProbeAnswer result = await ProbeAsync(cancellation);
        // The kubelet's first probe comes up to a period later than this one, so a container may count on having
        // failureThreshold whole periods (kubernetes, pkg/kubelet/prober/worker.go: run).
        if (!result.IsSuccess && kind != ProbeKind.Readiness && delay > -period)
        {
            await TimerDelays.DelayAsync(period, time, cancellation);
            result = await ProbeAsync(cancellation);
        }

        ProbeCount count = default;
        while (true)
        {
            OnResult(result);
            bool? before = count.Verdict;
            if (!result.IsUnknown)
            {
                count = count.Next(probe, result.IsSuccess);
            }

            if (count.Verdict is { } verdict && verdict != before)
            {
                decide(verdict);
            }

            // The container has started, or will be replaced.
            if (kind == ProbeKind.Startup ? count.Verdict is not null
                : kind == ProbeKind.Liveness && count.Verdict == false)
            {
                return;
            }

            await TimerDelays.DelayAsync(period, time, cancellation);
            result = await ProbeAsync(cancellation);
        }
    }

    private async Task<ProbeAnswer> ProbeAsync(CancellationToken cancellation)
    {
        TimeSpan limit = TimerDelays.Limit(TimeSpan.FromSeconds(Math.Max(1, probe.TimeoutSeconds)));
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            return await prober.ProbeAsync(target, probe, either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new ProbeAnswer(false, ProbeErrors.OfTimeout(target, probe));
        }
    }
}
