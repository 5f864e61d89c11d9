using Keelson.Chaos.Faults;
using Keelson.Chaos.Kubernetes;
using Keelson.Chaos.Masters.Machines;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>
/// Polls the container runtimes. Faults of agents and of the network do not affect its access to them.
/// </summary>
internal sealed class RuntimeObserver(IReadOnlyList<NodeRuntime> runtimes, RunClock clock)
{
    /// <summary>Each container runs for two seconds at least.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, ContainerSpan> _spans = [];
    private volatile IReadOnlyList<ContainerSpan> _running = [];

    /// <summary>Read it only after the observer has stopped.</summary>
    public IEnumerable<ContainerSpan> Spans => _spans.Values;

    /// <summary>As of the last poll; null without runtimes.</summary>
    public IReadOnlyList<ContainerSpan>? Running => runtimes.Count > 0 ? _running : null;

    public async Task RunAsync(CancellationToken stopping)
    {
        while (await Polling.SleepAsync(PollInterval, stopping))
        {
            List<ContainerSpan> running = [];
            foreach (NodeRuntime runtime in runtimes)
            {
                running.AddRange(
                    await Polling.TryAsync(timeout => NodeRuntime.AskAsync(() => PollAsync(runtime, timeout))) ?? []);
            }

            _running = running;
        }
    }

    /// <summary>
    /// A span begins when the runtime started the container. It ends at the container's finish time if a poll sees that
    /// before its removal, and otherwise at the last poll that found it running.
    /// </summary>
    private async Task<List<ContainerSpan>> PollAsync(NodeRuntime runtime, CancellationToken cancellation)
    {
        TimeSpan requestedAt = clock.Now;
        List<ContainerSpan> running = [];
        foreach (RuntimeContainer listed in await runtime.Cri.ListContainersAsync("", cancellation))
        {
            ContainerSpan? span = _spans.GetValueOrDefault(listed.Id);
            if ((span is null || !listed.IsRunning)
                && await runtime.Cri.ContainerStatusAsync(listed, cancellation) is { StartedAt: { } start } status
                && await runtime.Cri.PodSandboxStatusAsync(listed.SandboxId, cancellation) is { Pod: var pod })
            {
                TimeSpan from = span?.From ?? TimeOf(start);
                // After a power loss, a restarted runtime wrongly reports that its containers have only just ended.
                bool wasLost = start < runtime.LostAt && !(status.FinishedAt < runtime.LostAt);
                TimeSpan to = !wasLost && status.FinishedAt is { } end ? TimeOf(end) : span?.To ?? from;
                _spans[listed.Id] = span = new ContainerSpan(runtime.Name, pod.Name, pod.Uid, from, to);
            }

            if (span is not null && listed.IsRunning)
            {
                running.Add(_spans[listed.Id] = span with { To = requestedAt });
            }
        }

        return running;
    }

    /// <summary>Computed relative to now, since the wall clock may have been changed during a long run.</summary>
    private TimeSpan TimeOf(DateTimeOffset moment) => clock.Now - (DateTimeOffset.UtcNow - moment);
}
