using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Tests.Planning;

/// <summary>A pod, and a runtime that does what plans say, in a time that the test sets.</summary>
internal sealed class PlannedNode(Pod pod)
{
    private int _lastId;
    private int _steps;

    public Pod Pod { get; set; } = pod;

    public RuntimePod Runtime { get; private set; } = RuntimePod.Empty;

    public PodWorkerState State { get; set; } = PodWorkerState.Empty;

    public DateTimeOffset Now { get; private set; } = TestPods.Start;

    public bool IsDeleted { get; set; }

    public bool KeepsFiles { get; init; }

    /// <summary>The ID of a sandbox that is in a former pod network.</summary>
    public string? Stranded { get; set; }

    /// <summary>The steps that were carried out, as text.</summary>
    public List<string> Log { get; } = [];

    public PodStatus Status => Pod.Status;

    /// <summary>How far the wall clock has been set away from the steady one.</summary>
    public TimeSpan ClockError { get; set; }

    private DateTimeOffset WallTime => Now + ClockError;

    public PodPlan Plan()
    {
        var now = new PodSituation
        {
            Pod = Pod,
            IsDeleted = IsDeleted,
            Runtime = Runtime,
            State = State,
            KeepsFiles = KeepsFiles,
            IsStranded = Stranded is not null && Runtime.ReadySandbox?.Id == Stranded,
            ReportsNewFields = true,
            RuntimeName = "test",
            HostAddresses = ["192.0.2.1"],
            Now = Now,
            WallTime = WallTime,
        };
        State = FirstSeenValues.Add(State, now);
        return PodPlanner.Plan(now with { Pod = Allocation.Of(Pod, State), State = State });
    }

    /// <summary>The API server has a new spec of the pod's first main container.</summary>
    public void Change(Action<Container> change)
    {
        Pod = Pod.Clone();
        change(Pod.Spec.Containers![0]);
    }

    public void Wait(double seconds) => Now = Now.AddSeconds(seconds);

    /// <summary>After so many steps the agent is killed, and another one goes on without its memory.</summary>
    public int? KilledAfter { get; init; }

    /// <summary>Carries plans out until one is empty, and reports the last status.</summary>
    public PodPlan Settle()
    {
        const int PlansMax = 50;
        for (int count = 0; count < PlansMax; count++)
        {
            PodPlan plan = Plan();
            Pod = new Pod { Metadata = Pod.Metadata, Spec = Pod.Spec, Status = plan.Status };
            if (plan.Steps.Count == 0 && Plan().Steps.Count == 0)
            {
                return Plan();
            }

            foreach (PodStep step in plan.Steps)
            {
                Apply(step);
                if (++_steps == KilledAfter)
                {
                    State = PodWorkerState.Empty;
                    break;
                }
            }
        }

        throw new InvalidOperationException($"the plans do not end: {string.Join(", ", Log.TakeLast(10))}");
    }

    /// <summary>A container ends by itself.</summary>
    public void End(string container, int exitCode) => End(Runtime.Latest(container)!, exitCode);

    /// <summary>The node was restarted: nothing runs any more.</summary>
    public void Restart()
    {
        const int Lost = 255;
        foreach (RuntimeContainer container in Runtime.Containers.Where(static container => container.IsRunning))
        {
            End(container, Lost);
        }

        LoseSandbox();
    }

    public void LoseSandbox() => Stop(static _ => true);

    /// <summary>The runtime no longer knows whether the containers run.</summary>
    public void LoseStates() => Runtime = Runtime with
    {
        Containers =
            [.. Runtime.Containers.Select(static container => container with { State = ContainerRunState.Unknown })],
    };

    public void Delete(int grace)
    {
        Pod = Pod.Clone();
        Pod.Metadata.DeletionTimestamp = Now.AddSeconds(grace);
        Pod.Metadata.DeletionGracePeriodSeconds = grace;
    }

    private void Apply(PodStep step)
    {
        switch (step)
        {
            case PodStep.RunSandbox run:
                Log.Add("sandbox");
                Add(new RuntimeSandbox
                {
                    Id = $"s{run.Attempt}",
                    Pod = PodIdentity.Of(Pod),
                    Attempt = run.Attempt,
                    IsReady = true,
                    Addresses = [$"10.0.0.{run.Attempt + 1}"],
                });
                break;
            case PodStep.PrepareVolumes:
                Log.Add("volumes");
                State = State with { Volumes = new VolumeWorkerState(true, Now.AddSeconds(60)) };
                break;
            case PodStep.RemoveVolumes:
                Log.Add("remove volumes");
                State = State with { Volumes = new VolumeWorkerState(false, null) { AreRemoved = true } };
                break;
            case PodStep.StopSandbox stop:
                Log.Add("stop sandbox");
                Stop(sandbox => sandbox.Id == stop.Id);
                State = State with { StoppedSandbox = stop.Id };
                break;
            case PodStep.RemoveSandbox remove:
                Runtime = Runtime with { Sandboxes = [.. Runtime.Sandboxes.Where(sandbox => sandbox.Id != remove.Id)] };
                break;
            case PodStep.RemoveContainer remove:
                Runtime =
                    Runtime with { Containers = [.. Runtime.Containers.Where(container => container.Id != remove.Id)] };
                break;
            case PodStep.StopContainer stop:
                Log.Add($"stop {stop.Container.Name} {stop.Grace.TotalSeconds}{(stop.WaitsForTurn ? " in turn" : "")}");
                End(stop.Container, 0);
                break;
            case PodStep.Resize resize:
                Resize(resize.Containers);
                break;
            case PodStep.StartContainer start:
                Start(start);
                break;
            default:
                throw new InvalidOperationException(step.ToString());
        }
    }

    private void Resize(IReadOnlyList<Container> containers)
    {
        Log.Add($"resize [{string.Join(' ', containers.Select(static container => container.Name))}]");
        State = State with { AppliedToPod = State.AllocatedToPod };
        foreach (Container container in containers)
        {
            State = State.With(
                container.Name,
                state => state with { Applied = state.Applied! with { Resources = container.Resources } });
        }
    }

    private void Start(PodStep.StartContainer start)
    {
        Log.Add($"start {start.Name} {start.Attempt}");
        string image = ContainerConfigs.Find(Pod.Spec, start.Name).Image;
        State = State.With(start.Name, state => state with { Image = image, Crash = start.Crash });
        Add(new RuntimeContainer
        {
            Id = $"c{++_lastId}",
            SandboxId = Runtime.ReadySandbox!.Id,
            PodUid = Pod.Metadata.Uid,
            Name = start.Name,
            Attempt = start.Attempt,
            State = ContainerRunState.Running,
            SpecImage = image,
            CreatedAt = WallTime,
            StartedAt = WallTime,
        });
    }

    private void Stop(Predicate<RuntimeSandbox> which) => Runtime = Runtime with
    {
        Sandboxes =
            [.. Runtime.Sandboxes.Select(sandbox => which(sandbox) ? sandbox with { IsReady = false } : sandbox)],
    };

    private void Add(RuntimeSandbox sandbox) =>
        Runtime = RuntimePod.Of([.. Runtime.Sandboxes, sandbox], Runtime.Containers);

    private void Add(RuntimeContainer container) =>
        Runtime = RuntimePod.Of(Runtime.Sandboxes, [.. Runtime.Containers, container]);

    private void End(RuntimeContainer container, int exitCode) => Runtime = Runtime with
    {
        Containers =
        [
            .. Runtime.Containers.Select(candidate => candidate.Id != container.Id
                || !candidate.MayRun ? candidate : candidate with
            {
                State = ContainerRunState.Exited,
                ExitCode = exitCode,
                Reason = exitCode == 0 ? "Completed" : "Error",
                FinishedAt = WallTime,
            }),
        ],
    };
}
