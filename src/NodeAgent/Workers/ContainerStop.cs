using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Stops one container: its preStop hook, then the stop signal, then the kill (kubernetes,
/// pkg/kubelet/kuberuntime/kuberuntime_container.go: killContainer).
/// </summary>
internal sealed class ContainerStop(AgentContext agent)
{
    /// <summary>The minimum grace period, however long the hook has taken.</summary>
    private static readonly TimeSpan GraceMin = TimeSpan.FromSeconds(2);

    /// <param name="step">The container and its grace period, which hook and wait use up.</param>
    /// <param name="turn">Completes when the container may get the stop signal.</param>
    public async Task RunAsync(PodSituation now, PodStep.StopContainer step, Task turn, CancellationToken cancellation)
    {
        string name = step.Container.Name;
        agent.Events.Normal(
            now.Pod, name, "Killing", step.Why.Length > 0 ? step.Why : $"Stopping container {name}");
        long start = agent.Time.GetTimestamp();
        TimeSpan Left() => step.Grace - TimeSpan.FromSeconds((long)agent.Time.GetElapsedTime(start).TotalSeconds);
        Container? container = ContainerRules.AllOf(now.Spec).FirstOrDefault(container => container.Name == name);
        if (container?.Lifecycle?.PreStop is { } hook && step.Container.IsRunning && step.Grace > TimeSpan.Zero)
        {
            await RunHookAsync(now, container, step, hook, cancellation);
        }

        if (Left() is { Ticks: > 0 } remaining)
        {
            // Other containers report their own errors; the wait ends when the grace period runs out.
            await Task.WhenAny(turn.WaitAsync(TimerDelays.Limit(remaining), agent.Time, cancellation));
        }

        cancellation.ThrowIfCancellationRequested();
        TimeSpan grace = Left();
        await agent.Runtime.StopContainerAsync(
            step.Container.Id, grace > GraceMin ? grace : GraceMin, cancellation);
    }

    private async Task RunHookAsync(
        PodSituation now,
        Container container,
        PodStep.StopContainer step,
        LifecycleHandler hook,
        CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(TimerDelays.Limit(step.Grace), agent.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            var target = new ProbeTarget(container, step.Container.Id, now.PodAddress);
            if ((await agent.Prober.RunHookAsync(target, hook, either.Token)).Length == 0)
            {
                return;
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The hook has used up the grace period.
        }

        agent.Events.Warning(now.Pod, container.Name, "FailedPreStopHook", "PreStopHook failed");
    }
}
