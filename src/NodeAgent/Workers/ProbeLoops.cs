using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Workers;

/// <summary>The probes of a pod that run now.</summary>
internal sealed class ProbeLoops(AgentContext agent, Action<Func<PodWorkerState, PodWorkerState>> remember)
    : IAsyncDisposable
{
    private readonly Dictionary<(string ContainerId, ProbeKind Kind), Running> _running = [];

    /// <summary>Starts and ends probes as the pod's state asks for.</summary>
    public async Task FollowAsync(PodSituation now, CancellationToken cancellation)
    {
        Dictionary<(string, ProbeKind), (Container Container, RuntimeContainer Last, Probe Probe)> wanted = [];
        foreach (Container container in ContainerRules.AllOf(now.Spec))
        {
            if (now.Runtime.Latest(container.Name) is { IsRunning: true } last)
            {
                foreach ((ProbeKind kind, Probe probe) in Wanted(now, container, last))
                {
                    wanted[(last.Id, kind)] = (container, last, probe);
                }
            }
        }

        foreach ((string, ProbeKind) old in _running.Keys.Where(key => !wanted.ContainsKey(key)).ToArray())
        {
            _running.Remove(old, out Running? ended);
            await ended!.StopAsync();
        }

        foreach (((string, ProbeKind Kind) key, (Container container, RuntimeContainer last, Probe probe)) in wanted)
        {
            if (!_running.ContainsKey(key))
            {
                var target = new ProbeTarget(container, last.Id, now.PodAddress);
                var loop = new ProbeLoop(agent.Prober, agent.Time.Polling(), target, probe)
                {
                    OnResult = result => RecordEvent(now.Pod, container.Name, key.Kind, result),
                };
                _running[key] = Start(loop, key.Kind, last, cancellation);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Running running in _running.Values)
        {
            await running.StopAsync();
        }

        _running.Clear();
    }

    private static List<(ProbeKind Kind, Probe Probe)> Wanted(
        PodSituation now, Container container, RuntimeContainer last)
    {
        bool isDeleting = now.IsDeleted || now.Pod.Metadata.DeletionTimestamp is not null;
        if (!ContainerRules.HasStarted(container, last, now.State[container.Name].Probes))
        {
            return isDeleting || container.StartupProbe is not { } startup ? [] : [(ProbeKind.Startup, startup)];
        }

        List<(ProbeKind, Probe)> probes = [];
        if (container.LivenessProbe is { } liveness && !isDeleting)
        {
            probes.Add((ProbeKind.Liveness, liveness));
        }

        if (container.ReadinessProbe is { } readiness)
        {
            probes.Add((ProbeKind.Readiness, readiness));
        }

        return probes;
    }

    private void RecordEvent(Pod pod, string container, ProbeKind kind, ProbeAnswer result)
    {
        agent.Metrics?.CountProbe(pod.Metadata.Uid, new(
            container, $"{kind}", result.IsUnknown ? "unknown" : result.IsSuccess ? "successful" : "failed"));
        if (!result.IsSuccess)
        {
            string outcome = result.IsUnknown ? "errored and resulted in unknown state" : "failed";
            agent.Events.Warning(pod, container, "Unhealthy", $"{kind} probe {outcome}: {result.Output}");
        }
        else if (result.Output is { Length: > 0 })
        {
            agent.Events.Warning(pod, container, "ProbeWarning", $"{kind} probe warning: {result.Output}");
        }
    }

    private Running Start(ProbeLoop loop, ProbeKind kind, RuntimeContainer last, CancellationToken cancellation)
    {
        var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task task = loop.RunAsync(
            kind, last.StartedAt ?? last.CreatedAt, verdict => Decide(last, kind, verdict), stop.Token);
        return new Running(task, stop);
    }

    private void Decide(RuntimeContainer last, ProbeKind kind, bool verdict) =>
        remember(state => state.With(last.Name, state =>
        {
            ProbeResults known = ContainerRules.Of(last, state.Probes) ?? new ProbeResults(last.Id, null, null, null);
            return state with
            {
                Probes = kind switch
                {
                    ProbeKind.Startup => known with { Startup = verdict },
                    ProbeKind.Liveness => known with { Liveness = verdict },
                    _ => known with { Readiness = verdict },
                },
            };
        }));

    private sealed record Running(Task Task, CancellationTokenSource Stop)
    {
        public async Task StopAsync()
        {
            await Stop.CancelAsync();
            try
            {
                await Task;
            }
            catch (OperationCanceledException)
            {
                // The requested cancellation.
            }

            Stop.Dispose();
        }
    }
}
