using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Status;

namespace Keelson.NodeAgent.Planning;

/// <summary>
/// Decides what to do for a pod, and what to report (kubernetes, pkg/kubelet/kuberuntime/kuberuntime_manager.go:
/// computePodActions). Carrying out plans, one after another, ends with an empty one.
/// </summary>
internal static class PodPlanner
{
    /// <summary>Other pods may have made room by then.</summary>
    private static readonly TimeSpan ResizeRetryDelay = TimeSpan.FromSeconds(2);

    public static PodPlan Plan(PodSituation situation)
    {
        var draft = new PlanDraft(situation);
        if (situation.IsTerminating)
        {
            return End(draft);
        }

        if (AddRestart(draft) || !VolumePlan.Add(draft))
        {
            // Start nothing yet: old containers still run, or new ones would lack their volumes.
        }
        else if (situation.Runtime.ReadySandbox is not { } sandbox)
        {
            SandboxPlan.Add(draft);
        }
        else if (InitPlan.HasFailed(situation) || MainContainerPlan.IsOver(situation, sandbox))
        {
            // Checked first, because sidecars that have ended would be started again.
            TerminationPlan.Add(draft, ContainerRules.GraceOf(situation.Pod));
        }
        else if (situation.HasStaleMounts)
        {
            // A new sandbox follows, in which init containers fill the new volumes.
            TerminationPlan.Add(draft, situation.Grace, "Pod was started from another data directory");
        }
        else if (situation.IsStranded)
        {
            // A new sandbox follows, which the other plugin connects.
            TerminationPlan.Add(draft, situation.Grace, "Another network plugin has taken over the pod network");
        }
        else if (!ResizePlan.Add(draft))
        {
            AddContainers(draft, sandbox, isInitialized: InitPlan.Add(draft, sandbox) == InitProgress.Done);
            Prune(draft);
            AddRefresh(draft);
        }

        draft.Resync(situation.State.Resize.Delay?.Reason == ResizeDelay.Deferred
            ? situation.Now + ResizeRetryDelay : null);
        draft.Resync(situation.ActiveUntil);
        return new PodPlan
        {
            Steps = draft.Steps,
            Status = PodStatuses.Of(situation, draft.Waiting, hasEnded: false),
            ResyncAt = draft.ResyncAt,
        };
    }

    /// <summary>Kills all containers after an exit whose rule says so. True while some of them run.</summary>
    private static bool AddRestart(PlanDraft draft)
    {
        const string Why = "The container is removed because RestartAllContainers in place";
        RuntimeContainer[] pending = PodRestart.Pending(draft.Situation);
        foreach (RuntimeContainer attempt in pending)
        {
            draft.Waiting[attempt.Name] = new() { Reason = "RestartingAllContainers", Message = Why };
            if (attempt.IsRunning)
            {
                draft.Add(new PodStep.StopContainer(attempt, TimeSpan.Zero, Why));
            }
        }

        return pending.Any(static attempt => attempt.IsRunning);
    }

    private static PodPlan End(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        bool hasEnded = TerminationPlan.Add(draft, now.Grace);
        bool isReleased = hasEnded && (AddDeviceRelease(draft) & VolumePlan.AddRelease(draft));
        // A grace period of zero says that the deletion was confirmed; finalizers keep the object.
        bool mayDelete = isReleased && !now.IsDeleted
            && now.Pod.Metadata is { DeletionTimestamp: not null, DeletionGracePeriodSeconds: not 0 };
        if (isReleased && (now.IsDeleted || (now.HasFinished && now.State.FreesDisk)))
        {
            Remove(draft);
        }
        else if (isReleased && now.HasFinished && !mayDelete)
        {
            VolumePlan.AddClearing(draft);
            SandboxPlan.AddRelease(draft);
        }

        return new PodPlan
        {
            Steps = draft.Steps,
            Status = PodStatuses.Of(now, draft.Waiting, hasEnded),
            ResyncAt = draft.ResyncAt,
            MayDelete = mayDelete,
            IsOver = now.IsDeleted && now.Runtime.IsEmpty
                && (!now.KeepsFiles || now.State.Volumes?.AreRemoved == true),
        };
    }

    /// <summary>True if the pod holds no devices.</summary>
    private static bool AddDeviceRelease(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        if (now.HoldsDevices && now.State.ReleaseDevicesAt > now.Now)
        {
            draft.Resync(now.State.ReleaseDevicesAt);
        }
        else if (now.HoldsDevices)
        {
            draft.Add(new PodStep.ReleaseDevices());
        }

        return !now.HoldsDevices;
    }

    private static void AddContainers(PlanDraft draft, RuntimeSandbox sandbox, bool isInitialized)
    {
        foreach (EphemeralContainer container in draft.Situation.Spec.EphemeralContainers ?? [])
        {
            // Ephemeral containers are never restarted.
            if (draft.Situation.Runtime.Latest(container.Name) is null)
            {
                draft.Start(container.Name);
            }
        }

        if (isInitialized)
        {
            MainContainerPlan.Add(draft, sandbox);
        }
    }

    /// <summary>The refresh comes last, so that no start waits for it.</summary>
    private static void AddRefresh(PlanDraft draft)
    {
        PodSituation now = draft.Situation;
        if (now.State.RefreshInputsAt > now.Now)
        {
            draft.Resync(now.State.RefreshInputsAt);
        }
        else if (now.KeepsFiles && PodReferences.ConfigMapsOf(now.Spec).Concat(PodReferences.SecretsOf(now.Spec)).Any())
        {
            draft.Add(new PodStep.RefreshInputs());
        }
    }

    /// <summary>
    /// Keeps one exited attempt of each container besides the latest, for its log and exit code, and the cause of a
    /// restart that is not complete.
    /// </summary>
    private static void Prune(PlanDraft draft)
    {
        RuntimePod runtime = draft.Situation.Runtime;
        var kept = runtime.Containers.GroupBy(static container => container.Name)
            .SelectMany(static group => group.Take(2)).ToHashSet();
        kept.UnionWith(PodRestart.Pending(draft.Situation).Length > 0 ? [PodRestart.CauseOf(draft.Situation)!] : []);
        foreach (RuntimeContainer old in runtime.Containers.Where(
            container => !kept.Contains(container) && !container.IsRunning))
        {
            draft.Add(new PodStep.RemoveContainer(old.Id));
        }

        foreach (RuntimeSandbox old in runtime.Sandboxes.Where(sandbox =>
            !sandbox.IsReady && !kept.Any(container => container.SandboxId == sandbox.Id)))
        {
            draft.Add(new PodStep.RemoveSandbox(old.Id));
        }
    }

    private static void Remove(PlanDraft draft)
    {
        foreach (RuntimeContainer container in draft.Situation.Runtime.Containers)
        {
            draft.Add(new PodStep.RemoveContainer(container.Id));
        }

        foreach (RuntimeSandbox sandbox in draft.Situation.Runtime.Sandboxes)
        {
            draft.Add(new PodStep.RemoveSandbox(sandbox.Id));
        }

        if (draft.Situation.KeepsFiles && draft.Situation.State.Volumes?.AreRemoved != true)
        {
            draft.Add(new PodStep.RemoveVolumes());
        }
    }
}
