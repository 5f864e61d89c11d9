using Keelson.Base.Codec;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Planning;

/// <summary>Collects the steps of a plan, and the containers that wait.</summary>
internal sealed class PlanDraft(PodSituation situation)
{
    private readonly List<PodStep> _steps = [];

    public PodSituation Situation { get; } = situation;

    public IReadOnlyList<PodStep> Steps => _steps;

    /// <summary>Why containers wait that are to be started, by name.</summary>
    public Dictionary<string, ContainerStateWaiting> Waiting { get; } = new(StringComparer.Ordinal);

    public DateTimeOffset? ResyncAt { get; private set; }

    public void Add(PodStep step) => _steps.Add(step);

    public void Resync(DateTimeOffset? time) =>
        ResyncAt = time is { } at && !(ResyncAt <= at) ? at : ResyncAt;

    /// <summary>Starts a container, or says why it waits.</summary>
    public void Start(string name)
    {
        RuntimeContainer? last = Situation.Runtime.Latest(name);
        ContainerWorkerState state = Situation.State[name].For(ContainerConfigs.Find(Situation.Spec, name).Image);
        // A failed start that left an exited container is handled like any other crash.
        if (state.Error is { } error && error.RetryAt > Situation.Now
            && !(last is { State: ContainerRunState.Exited } && last.Id == error.ContainerId))
        {
            Wait(name, error);
            return;
        }

        DateTimeOffset? ended = Situation.Runtime.Containers
            .FirstOrDefault(container => container.Name == name
                && container.State == ContainerRunState.Exited)?.FinishedAt is { } at
                ? Situation.SteadyTimeOf(at) : null;
        if (ended is { } end && state.Crash.RetryAt(end, Situation.Now) is { } retryAt)
        {
            Wait(name, CrashLoop(name, state.Crash.Delay, retryAt));
            return;
        }

        ContainerBackoff crash = ended is { } time ? state.Crash.Next(time, Situation.Now) : state.Crash;
        if (last is { State: ContainerRunState.Created })
        {
            // The agent ended before it could start the container: this was no attempt.
            Add(new PodStep.RemoveContainer(last.Id));
            Add(new PodStep.StartContainer(name, last.Attempt, crash));
            return;
        }

        if (last is { State: ContainerRunState.Unknown })
        {
            // The container may still run, and there must never be two attempts at once.
            Add(new PodStep.StopContainer(last, ContainerRules.GraceOf(Situation.Pod), ""));
        }

        Add(new PodStep.StartContainer(name, last?.Attempt + 1 ?? AttemptsOf(name), crash));
    }

    /// <summary>Stops a running container if its image has changed or it failed a probe. False if it runs on.</summary>
    /// <param name="last">The container's attempt that runs.</param>
    /// <param name="restarts">
    /// The container is started again after a failed probe. With a new image it always is.
    /// </param>
    public bool ReplaceIfNeeded(Container container, RuntimeContainer last, bool restarts)
    {
        if (Situation.AppliedTo(container.Name) is { } applied && applied.Image != container.Image)
        {
            Stop(container, $"Container {container.Name} definition changed, will be restarted");
            Start(container.Name);
            return true;
        }

        if (ContainerRules.FailedProbe(last, Situation.State[container.Name].Probes) is not { } failed)
        {
            return false;
        }

        Probe? probe = failed == "startup" ? container.StartupProbe : container.LivenessProbe;
        string why = $"Container {container.Name} failed {failed} probe";
        Stop(container, restarts ? $"{why}, will be restarted" : why, probe?.TerminationGracePeriodSeconds);
        if (restarts)
        {
            Start(container.Name);
        }

        return true;
    }

    /// <summary>Stops a running container, with the pod's grace period unless another is given.</summary>
    public void Stop(Container container, string why, long? graceSeconds = null) => Add(new PodStep.StopContainer(
        Situation.Runtime.Latest(container.Name)!,
        graceSeconds is { } seconds ? Seconds.ToTimeSpan(seconds) : ContainerRules.GraceOf(Situation.Pod),
        why));

    private StartError CrashLoop(string name, TimeSpan delay, DateTimeOffset retryAt) =>
        new(
            "CrashLoopBackOff",
            $"back-off {GoDuration.Format(delay)} restarting failed container={name} "
                + $"pod={PodIdentity.Of(Situation.Pod)}",
            retryAt);

    private void Wait(string name, StartError error)
    {
        bool isLater = error.Later is not null && error.LaterFrom <= Situation.Now;
        StartError shown = isLater && error.Later is { } later ? later : error;
        Waiting[name] = new ContainerStateWaiting { Reason = shown.Reason, Message = shown.Message };
        Resync(error.Later is null || isLater ? error.RetryAt : error.LaterFrom);
    }

    /// <summary>The runtime may have lost containers that the status still lists.</summary>
    private int AttemptsOf(string name) =>
        ContainerRules.NextAttempt(ContainerRules.StatusOf(Situation.Pod.Status, name));
}
