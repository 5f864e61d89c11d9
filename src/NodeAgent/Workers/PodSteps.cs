using Keelson.Base;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Inputs;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Volumes;

namespace Keelson.NodeAgent.Workers;

/// <summary>Carries out the steps of plans at the runtime, and remembers what failed.</summary>
internal sealed class PodSteps
{
    private readonly AgentContext _agent;
    private readonly Action<Func<PodWorkerState, PodWorkerState>> _remember;
    private readonly InputsReader _reader;
    private readonly SandboxStart _sandbox;
    private readonly ContainerStart _start;
    private readonly ContainerStop _stop;
    private readonly ContainerResize _resize;
    private readonly LogFiles _logs;
    private readonly PodVolumes _volumes;

    public PodSteps(AgentContext agent, Action<Func<PodWorkerState, PodWorkerState>> remember)
    {
        var limits = new PodLimits(agent);
        _agent = agent;
        _remember = remember;
        _reader = new InputsReader(agent);
        _sandbox = new SandboxStart(agent, limits, remember);
        _start = new ContainerStart(agent, _reader, _sandbox, limits, remember);
        _stop = new ContainerStop(agent);
        _resize = new ContainerResize(agent, limits, remember);
        _logs = new LogFiles(agent.Settings);
        _volumes = new PodVolumes(agent, _reader, remember);
    }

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
            case PodStep.ReleaseVolumes:
                await _volumes.ReleaseAsync(now, cancellation);
                return true;
            case PodStep.ReleaseDevices:
                await ReleaseDevicesAsync(now.Pod, cancellation);
                return true;
            case PodStep.ClearVolumes:
                _volumes.Clear(now.Pod);
                return true;
            case PodStep.RemoveVolumes:
                RemoveLogs(now.Pod, () => _logs.Remove(now.Pod.Metadata.Uid));
                // Cgroups first: while the pod's folder exists, this step is retried, even by the next agent.
                await _agent.Cgroups.RemoveAsync([now.Pod.Metadata.Uid], cancellation);
                await _volumes.RemoveAsync(now.Pod, cancellation);
                return true;
            case PodStep.RefreshInputs:
                DateTimeOffset next = await _reader.RefreshAsync(now.Pod, cancellation);
                _remember(state => state with { RefreshInputsAt = next });
                return true;
            case PodStep.RunSandbox run:
                return await _sandbox.RunAsync(now.Pod, run.Attempt, cancellation);
            case PodStep.StopSandbox stop:
                await _sandbox.StopAsync(now, stop.Id, cancellation);
                return true;
            case PodStep.RemoveSandbox remove:
                await _agent.Runtime.RemovePodSandboxAsync(remove.Id, cancellation);
                return true;
            case PodStep.StartContainer start:
                await _start.RunAsync(now, start, cancellation);
                return true;
            case PodStep.Resize resize:
                await _resize.RunAsync(now, resize.Containers, cancellation);
                return true;
            case PodStep.RemoveContainer remove:
                RuntimeContainer container = now.Runtime.Containers.First(container => container.Id == remove.Id);
                RemoveLogs(now.Pod, () => _logs.Remove(now.Pod, container));
                await _agent.Runtime.RemoveContainerAsync(remove.Id, cancellation);
                return true;
            default:
                throw new System.Diagnostics.UnreachableException(step.ToString());
        }
    }

    private async Task ReleaseDevicesAsync(Pod pod, CancellationToken cancellation)
    {
        try
        {
            await _agent.Devices.ReleaseAsync(pod.Metadata.Uid, cancellation);
        }
        catch (IOException exception)
        {
            _agent.Events.Warning(pod, "", "FailedReleaseDevices", $"Failed to release devices: {exception.Message}");
            _remember(state => state with { ReleaseDevicesAt = _agent.Clock.Now + RetryDelays.AfterLastingFailure });
        }
    }

    /// <summary>Logs may be on a disk of their own, whose failure must not keep containers and volumes.</summary>
    private void RemoveLogs(Pod pod, Action remove)
    {
        try
        {
            remove();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _agent.Logger.LogsNotRemoved(PodIdentity.Of(pod).ToString(), exception.Message);
        }
    }
}
