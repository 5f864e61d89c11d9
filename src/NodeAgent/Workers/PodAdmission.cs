using Keelson.Base;
using Keelson.NodeAgent.Admission;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Admits pods one at a time, so that no two are granted the same resources (kubernetes, pkg/kubelet/kubelet.go:
/// HandlePodAdditions).
/// </summary>
internal sealed class PodAdmission(AgentContext agent)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, PodWorker> _taken = new(StringComparer.Ordinal);

    /// <summary>For a pod that an earlier agent admitted. It stays, whatever has changed since.</summary>
    public void Keep(PodWorker worker)
    {
        lock (_gate)
        {
            _taken[worker.Pod.Metadata.Uid] = worker;
        }
    }

    /// <summary>Nothing is left of the pod.</summary>
    public void Release(PodWorker worker)
    {
        lock (_gate)
        {
            _taken.Remove(worker.Pod.Metadata.Uid);
        }
    }

    /// <returns>Why the node rejects the pod; null if it admits it.</returns>
    public async Task<Rejection?> AdmitAsync(PodWorker worker, CancellationToken cancellation)
    {
        if ((PressureRules.FindRejection(worker.Pod, agent.Pressure.Conditions)
            ?? PodSupport.FindRejection(worker.Pod, agent.Machine, agent.Settings)
            ?? ImageVolumeSupport.FindRejection(worker.Pod, new(agent.RuntimeName, agent.RuntimeVersion)))
                is { } rejection)
        {
            return rejection;
        }

        IReadOnlyList<Rejection> rejections = Take(worker, agent.Node.Latest);
        if (rejections.Count > 0 && rejections.All(static rejection => rejection.DependsOnNode))
        {
            rejections = Take(worker, await agent.Node.ReadAsync(cancellation));
        }

        return rejections.Count == 0 ? null
            : !CriticalPods.IsCritical(worker.Pod) ? rejections[0]
            : rejections.FirstOrDefault(static rejection => rejection.Shortage is null)
                ?? await PreemptAsync(
                    worker, [.. rejections.Select(static rejection => rejection.Shortage!.Value)], cancellation);
    }

    /// <summary>Grants new resources to a running pod, if the node has them.</summary>
    /// <param name="wanted">The pod with the new resources.</param>
    /// <param name="allocate">Records them, before any other pod is checked.</param>
    /// <returns>Null if the pod has got the resources.</returns>
    public ResizeDelay? Resize(PodWorker worker, Pod wanted, Action allocate)
    {
        lock (_gate)
        {
            ResizeDelay? delay = NodeFit.CheckResize(wanted, agent.Node.Latest, OthersThan(worker));
            if (delay is null)
            {
                allocate();
            }

            return delay;
        }
    }

    /// <summary>
    /// Without force-deleted pods: the scheduler has already given their room to others (kubernetes,
    /// pkg/kubelet/kubelet_pods.go: GetActivePods).
    /// </summary>
    private Pod[] OthersThan(PodWorker worker) =>
        [.. Running().Where(other => other != worker && !other.IsDeleted && !other.IsMissing)
            .Select(static worker => worker.AllocatedPod)];

    private IReadOnlyList<Rejection> Take(PodWorker worker, Node node)
    {
        lock (_gate)
        {
            IReadOnlyList<Rejection> rejections = NodeFit.Check(worker.Pod, worker.IsStatic, node, OthersThan(worker));
            if (rejections.Count == 0)
            {
                _taken[worker.Pod.Metadata.Uid] = worker;
            }

            return rejections;
        }
    }

    private IEnumerable<PodWorker> Running() => _taken.Values.Where(static worker => !worker.HasFinished);

    /// <summary>
    /// Checks the admitted set, because a pod deleted from the API server never reports a final phase.
    /// </summary>
    private bool IsRunning(PodWorker worker)
    {
        lock (_gate)
        {
            return Running().Contains(worker);
        }
    }

    /// <summary>Preempts less important pods, and waits until they have terminated.</summary>
    private async Task<Rejection?> PreemptAsync(
        PodWorker worker, IReadOnlyList<Shortage> shortages, CancellationToken cancellation)
    {
        List<PodWorker> victims;
        lock (_gate)
        {
            if (CriticalPreemption.Choose(worker.Pod, OthersThan(worker), shortages) is not { } chosen)
            {
                return new Rejection(
                    "UnexpectedAdmissionError",
                    "Unexpected error while attempting to recover from admission failure: preemption: error finding a "
                    + "set of pods to preempt: no set of running pods found to reclaim resources: "
                    + $"[{string.Concat(shortages.Select(static shortage => $"{shortage}, "))}]");
            }

            victims = [.. Running().Where(worker => chosen.Any(pod => pod.Metadata.Uid == worker.Pod.Metadata.Uid))];
            _taken[worker.Pod.Metadata.Uid] = worker;
        }

        foreach (PodWorker victim in victims)
        {
            const string Message = "Preempted in order to admit critical pod";
            agent.Events.Warning(victim.Pod, "", "Preempting", Message);
            victim.Terminate(new PodTermination("Preempting", Message)
            {
                Disruption = "Pod was preempted by Kubelet to accommodate a critical pod.",
            });
        }

        while (victims.Exists(IsRunning))
        {
            await Task.Delay(RetryDelays.UntilReady, agent.Time, cancellation);
        }

        return null;
    }
}
