using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Volumes;

namespace Keelson.NodeAgent.Workers;

/// <summary>Carries out the steps of plans at the runtime, and remembers what failed.</summary>
internal sealed class PodSteps(AgentContext agent, Action<Func<PodMemory, PodMemory>> remember)
{
    private readonly SandboxStart _sandbox = new(agent, remember);
    private readonly ContainerStart _start = new(agent, remember);
    private readonly ContainerStop _stop = new(agent);
    private readonly ContainerResize _resize = new(agent, remember);
    private readonly LogFiles _logs = new(agent.Settings);
    private readonly PodVolumes _volumes = new(agent, remember);

    public async Task RunAsync(PodSituation now, IReadOnlyList<PodStep> steps, CancellationToken cancellation)
    {
        List<Task> stops = [];
        foreach (PodStep step in steps)
        {
            if (step is PodStep.StopContainer stop)
            {
                Task turn = stop.WaitsForTurn ? Task.WhenAll(stops) : Task.CompletedTask;
                stops.Add(_stop.RunAsync(now, stop, turn, cancellation));
                continue;
            }

            await Task.WhenAll(stops);
            stops.Clear();
            if (!await RunAsync(now, step, cancellation))
            {
                return;
            }
        }

        await Task.WhenAll(stops);
    }

    /// <summary>False if the steps that follow have to wait.</summary>
    private async Task<bool> RunAsync(PodSituation now, PodStep step, CancellationToken cancellation)
    {
        switch (step)
        {
            case PodStep.PrepareVolumes:
                return await _volumes.PrepareAsync(now, cancellation);
            case PodStep.RemoveVolumes:
                _logs.Remove(now.Pod.Metadata.Uid);
                _volumes.Remove(now.Pod);
                agent.Cgroups.Remove(now.Pod.Metadata.Uid);
                return true;
            case PodStep.RunSandbox run:
                return await _sandbox.RunAsync(now.Pod, run.Attempt, cancellation);
            case PodStep.StopSandbox stop:
                await agent.Runtime.StopPodSandboxAsync(stop.Id, cancellation);
                return true;
            case PodStep.RemoveSandbox remove:
                await agent.Runtime.RemovePodSandboxAsync(remove.Id, cancellation);
                return true;
            case PodStep.StartContainer start:
                await _start.RunAsync(now, start, cancellation);
                return true;
            case PodStep.Resize resize:
                await _resize.RunAsync(now, resize.Containers, cancellation);
                return true;
            case PodStep.RemoveContainer remove:
                _logs.Remove(now.Pod, now.Runtime.Containers.First(one => one.Id == remove.Id));
                await agent.Runtime.RemoveContainerAsync(remove.Id, cancellation);
                return true;
            default:
                throw new System.Diagnostics.UnreachableException(step.ToString());
        }
    }
}
