using System.Collections.Immutable;
using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Metrics;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Reconciles one pod: observes, plans, acts, and waits for a change. Ends when nothing is left of the pod.
/// </summary>
internal sealed class PodWorker
{
    /// <summary>The cache normally shows the worker's own write within milliseconds.</summary>
    private static readonly TimeSpan EchoTimeout = TimeSpan.FromSeconds(30);

    private readonly AgentContext _agent;
    private readonly IPodReporter _reporter;
    private readonly PodAdmission _admission;
    private readonly PodSteps _steps;
    private readonly WakeSignal _wake;
    private readonly DateTimeOffset _seenAt;
    private readonly Lock _gate = new();
    private Pod _pod;

    /// <summary>The version that the cache has delivered last. The worker's own writes may be ahead of it.</summary>
    private long _cachedVersion;

    private DateTimeOffset _writtenAt;
    private bool _isDeleted;
    private PodWorkerState _state = PodWorkerState.Empty;
    private volatile bool _isAdmitted;
    private CancellationTokenSource? _acting;
    private volatile PodStatus? _reporting;
    private volatile RuntimeSandbox? _sandbox;

    public PodWorker(AgentContext agent, IPodReporter reporter, PodAdmission admission, Pod pod, bool isDeleted)
    {
        _agent = agent;
        _reporter = reporter;
        _admission = admission;
        _pod = pod;
        _cachedVersion = VersionOf(pod);
        _isDeleted = isDeleted;
        _wake = new WakeSignal(agent.Time, agent.Clock);
        _seenAt = agent.Time.GetUtcNow();
        _steps = new PodSteps(agent, Remember);
        if (!isDeleted && pod.Status.StartTime is not null)
        {
            admission.Keep(this);
            _isAdmitted = true;
        }
    }

    /// <summary>The pod as it was last seen.</summary>
    public Pod Pod => Volatile.Read(ref _pod);

    /// <summary>The pod with a status whose write has not returned, and which a client may know already.</summary>
    public Pod ReportedPod =>
        _reporting is { } status ? new Pod { Metadata = Pod.Metadata, Spec = Pod.Spec, Status = status } : Pod;

    /// <summary>The pod with the resources that the node has granted it.</summary>
    public Pod AllocatedPod => Allocation.Of(Pod, Volatile.Read(ref _state));

    /// <summary>The ready sandbox, as the runtime has last shown it; null for none.</summary>
    public RuntimeSandbox? Sandbox => _sandbox;

    public bool IsStatic => StaticPodAnnotations.IsStatic(Pod);

    /// <summary>The API server has no such pod any more. Its containers may still run.</summary>
    public bool IsDeleted => Volatile.Read(ref _isDeleted);

    /// <summary>The cache lacks the pod. Its deletion may be unconfirmed, but its successor needs room.</summary>
    public bool IsMissing { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The pod has succeeded or failed: its containers have ended.</summary>
    public bool HasFinished => Pod.Status.Phase is PodPhases.Succeeded or PodPhases.Failed;

    /// <summary>Whether the node has decided to admit the pod, or to reject it.</summary>
    public bool IsAdmitted => _isAdmitted;

    /// <summary>The containers and logs go when the pod has ended, not when it is deleted.</summary>
    public bool FreesDisk => Volatile.Read(ref _state).FreesDisk;

    /// <summary>Nothing of the pod is left on the disk.</summary>
    public bool HasFreedDisk => Volatile.Read(ref _state).Volumes?.AreRemoved == true;

    /// <summary>The node has decided to terminate the pod, which may still be running.</summary>
    public bool IsTerminatedByNode => Volatile.Read(ref _state).Termination is not null;

    /// <inheritdoc cref="VolumeWorkerState.Roots"/>
    public IReadOnlyDictionary<string, VolumeRoot> VolumeRoots =>
        Volatile.Read(ref _state).Volumes?.Roots ?? ImmutableDictionary<string, VolumeRoot>.Empty;

    public void Wake() => _wake.Set();

    /// <summary>Removes what the pod has on the disk, once it has ended.</summary>
    public void FreeDisk() => Remember(static state => state with { FreesDisk = true });

    /// <summary>Has the worker terminate the pod on the node's own decision, such as an eviction.</summary>
    public void Terminate(PodTermination termination)
    {
        Remember(state => state with { Termination = state.Termination ?? termination });
        lock (_gate)
        {
            _acting?.Cancel();
        }
    }

    /// <summary>The API server has another version of the pod, or no longer has it.</summary>
    public void Update(Pod pod, bool isDeleted)
    {
        lock (_gate)
        {
            // The cache goes back only when the cluster was restored, which also undoes the worker's writes.
            bool isNewer = VersionOf(pod) > VersionOf(_pod) || VersionOf(pod) < _cachedVersion;
            _cachedVersion = VersionOf(pod);
            bool isUrgent = (isDeleted && !_isDeleted) || (isNewer && EndsSooner(_pod, pod));
            if (isNewer)
            {
                _pod = pod;
            }

            _isDeleted |= isDeleted;
            if (isUrgent)
            {
                // Cancel work that would now take too long: a pull, or a longer grace period.
                _acting?.Cancel();
            }
        }

        Wake();
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        await using var probes = new ProbeLoops(_agent, Remember);
        bool isOver = false;
        string? lastError = null;
        while (!isOver)
        {
            // Nothing else checks the token in a round whose steps all complete synchronously.
            cancellation.ThrowIfCancellationRequested();
            try
            {
                isOver = await SyncAsync(probes, cancellation);
                lastError = null;
            }
            catch (Exception exception) when (IsTransient(exception))
            {
                if (exception.Message != lastError)
                {
                    _agent.Logger.PodSyncFailed(PodIdentity.Of(Pod).ToString(), exception.Message);
                }

                lastError = exception.Message;
                await Task.Delay(RetryDelays.AfterFailure, _agent.Time, cancellation);
            }
        }
    }

    private static bool IsTransient(Exception exception) =>
        exception is RuntimeException or ApiException or HttpRequestException or IOException
            or UnauthorizedAccessException;

    private static long VersionOf(Pod pod) =>
        long.TryParse(pod.Metadata.ResourceVersion, CultureInfo.InvariantCulture, out long version) ? version : 0;

    private static bool EndsSooner(Pod before, Pod after) => after.Metadata.DeletionTimestamp is { } end
        && !(before.Metadata.DeletionTimestamp <= end);

    private bool EndsSoonerThan(PodSituation now) => (_isDeleted && !now.IsDeleted)
        || EndsSooner(now.Pod, _pod)
        || (Volatile.Read(ref _state).Termination is not null && now.State.Termination is null);

    private void Remember(Func<PodWorkerState, PodWorkerState> change)
    {
        ImmutableInterlocked.Update(ref _state, change);
        Wake();
    }

    /// <summary>One round. True when nothing is left to do, ever.</summary>
    private async Task<bool> SyncAsync(ProbeLoops probes, CancellationToken cancellation)
    {
        PodSituation observed = await ObserveAsync(cancellation);
        _sandbox = observed.Runtime.ReadySandbox;
        if (!_isAdmitted)
        {
            await AdmitAsync(observed, cancellation);
        }

        PodSituation now = Allocate(observed);

        await probes.FollowAsync(now, cancellation);
        PodPlan plan = PodPlanner.Plan(now);
        _agent.LocalPods?.Set(observed.Pod, plan.Status);
        if (plan.IsOver)
        {
            await _reporter.EndAsync(now.Pod, cancellation);
            _agent.Metrics?.Probes.TryRemove(now.Pod.Metadata.Uid, out _);
            return true;
        }

        bool isReported;
        Task work = ActAsync(now, plan, cancellation);
        try
        {
            // A momentary state is not worth a write: simulated containers start at once.
            isReported = now.IsDeleted
                || (plan.Steps.Count > 0 && work.IsCompleted)
                || await ReportAsync(observed.Pod, plan.Status, cancellation);
        }
        finally
        {
            await Task.WhenAll(work, now.IsDeleted ? Task.CompletedTask : ReportProbesAsync(now, cancellation));
        }

        if (plan.MayDelete && isReported)
        {
            await ConfirmDeletionAsync(now.Pod, cancellation);
        }

        if (plan.Steps.Count == 0)
        {
            // A node that is offline wakes its workers when it is back.
            bool isDone = isReported || _agent.IsOffline();
            await RestAsync(isDone ? plan.ResyncAt : now.Now + RetryDelays.AfterFailure, cancellation);
        }

        return false;
    }

    /// <summary>
    /// Waits for a change. A restore that undoes a write before the cache has shown it causes no event, so the worker
    /// reads the pod if its last write does not come back.
    /// </summary>
    private async Task RestAsync(DateTimeOffset? until, CancellationToken cancellation)
    {
        Pod written;
        DateTimeOffset? due;
        lock (_gate)
        {
            written = _pod;
            bool awaitsEcho = !_isDeleted && VersionOf(_pod) > _cachedVersion && !_agent.IsOffline();
            due = awaitsEcho ? _writtenAt + EchoTimeout : null;
        }

        if (!(due <= _agent.Clock.Now))
        {
            await _wake.WaitAsync(due is null || until < due ? until : due, cancellation);
            return;
        }

        _writtenAt = _agent.Clock.Now;
        (string ns, string name) = ObjectKey.Of(written);
        Pod? stored = await _agent.Client.FindAsync<Pod>(ns, name, cancellation);
        lock (_gate)
        {
            if (ReferenceEquals(_pod, written) && stored?.Metadata.Uid == written.Metadata.Uid)
            {
                _pod = stored;
            }
        }
    }

    /// <summary>Runs the node's admission, unless the pod is already admitted.</summary>
    private async Task AdmitAsync(PodSituation now, CancellationToken cancellation)
    {
        if (!now.Runtime.IsEmpty)
        {
            _admission.Keep(this);
        }
        else if (!now.IsDeleted && !now.HasFinished && await _admission.AdmitAsync(this, cancellation) is { } rejection)
        {
            _agent.Events.Warning(now.Pod, "", rejection.Reason, rejection.Message);
            Terminate(new PodTermination(rejection.Reason, $"Pod was rejected: {rejection.Message}"));
        }

        _isAdmitted = true;
    }

    /// <summary>
    /// Asks the node for the resources that a resize has put into the spec, and returns the situation of the pod with
    /// those that it has got.
    /// </summary>
    private PodSituation Allocate(PodSituation observed)
    {
        void Note(Func<PodWorkerState, PodWorkerState> change) => ImmutableInterlocked.Update(ref _state, change);
        Pod wanted = observed.Pod;
        Note(state => FirstSeenValues.Add(state, observed));
        bool isAsking = !observed.IsTerminating
            && !ReferenceEquals(Allocation.Of(wanted, Volatile.Read(ref _state)), wanted);
        ResizeDelay? delay = !isAsking ? null
            : _admission.Resize(this, wanted, () => Note(state => Allocation.Grant(wanted, state)));
        Note(state => state with { Resize = state.Resize with { Delay = delay } });

        PodWorkerState known = Volatile.Read(ref _state);
        PodSituation now = observed with { Pod = Allocation.Of(wanted, known), State = known };
        if (known.Resize.IsInProgress && !Allocation.IsInProgress(now))
        {
            _agent.Events.Resized(now.Pod);
            Note(static state => state with { Resize = state.Resize with { IsInProgress = false } });
        }

        return now;
    }

    private async Task<PodSituation> ObserveAsync(CancellationToken cancellation)
    {
        RuntimePod runtime = await RuntimePod.ReadAsync(_agent.Runtime, Pod.Metadata.Uid, cancellation);
        var interruptions = new Interruptions(_agent.Settings, Pod);
        runtime = interruptions.ApplyTo(runtime);
        bool isStranded = runtime.ReadySandbox is { } sandbox && _agent.IsStranded(sandbox.Id)
            && interruptions.TryNote(runtime, Interruptions.NetworkChange);
        // The hosts file is written before any container is created.
        bool hasStaleMounts = _agent.Settings.KeepsFiles
            && runtime.Containers.Any(container => container.SandboxId == runtime.ReadySandbox?.Id)
            && !File.Exists(new PodFolder(_agent.Settings.DataDirectory, Pod.Metadata.Uid).Hosts)
            && interruptions.TryNote(runtime, Interruptions.DirectoryChange);
        lock (_gate)
        {
            return new PodSituation
            {
                Pod = _pod,
                IsDeleted = _isDeleted,
                Runtime = runtime,
                State = Volatile.Read(ref _state),
                KeepsFiles = _agent.Settings.KeepsFiles,
                HasStaleMounts = hasStaleMounts,
                IsStranded = isStranded,
                ReportsNewFields = _agent.Node.KeepsNewFields,
                DeviceHealth = _agent.Devices.HealthOf(_pod),
                HoldsDevices = _agent.Devices.AreHeldBy(_pod.Metadata.Uid),
                RuntimeName = _agent.RuntimeName,
                HostAddresses = _agent.Addresses,
                Now = _agent.Clock.Now,
                WallTime = _agent.Time.GetUtcNow(),
                SeenAt = _seenAt,
            };
        }
    }

    private async Task ActAsync(PodSituation now, PodPlan plan, CancellationToken cancellation)
    {
        if (plan.Steps.Count == 0)
        {
            return;
        }

        using var acting = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        lock (_gate)
        {
            if (EndsSoonerThan(now))
            {
                // The change came while the steps were planned, and found nothing to cancel.
                return;
            }

            _acting = acting;
        }

        try
        {
            long start = _agent.Time.GetTimestamp();
            await _steps.RunAsync(now, plan.Steps, acting.Token);
            _agent.Metrics?.PodSyncs[now.IsTerminating ? "kill" : now.Runtime.IsEmpty ? "create" : "sync"]
                .Record(_agent.Time.GetElapsedTime(start));
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The pod has changed: the next plan knows what to do.
        }
        finally
        {
            lock (_gate)
            {
                _acting = null;
            }

            Wake();
        }
    }

    /// <summary>
    /// Reports what probes find until the steps are done. Stops and pulls may take minutes, and a container that is not
    /// ready must get no traffic meanwhile (kubernetes, pkg/kubelet/status/status_manager.go: SetContainerReadiness).
    /// </summary>
    private async Task ReportProbesAsync(PodSituation now, CancellationToken cancellation)
    {
        PodWorkerState reported = now.State;
        while (Volatile.Read(ref _acting) is not null)
        {
            PodWorkerState probed = reported.WithProbesOf(Volatile.Read(ref _state));
            bool isReported = ReferenceEquals(probed, reported)
                || await TryReportAgainAsync(now with { State = probed }, cancellation);
            if (isReported)
            {
                reported = probed;
            }

            await _wake.WaitAsync(isReported ? null : _agent.Clock.Now + RetryDelays.AfterFailure, cancellation);
        }
    }

    /// <summary>Reports the situation of this round over the pod's latest status.</summary>
    private async Task<bool> TryReportAgainAsync(PodSituation now, CancellationToken cancellation)
    {
        Pod pod = Pod;
        var planned = new Pod { Metadata = now.Pod.Metadata, Spec = now.Spec, Status = pod.Status };
        try
        {
            PodStatus status = PodPlanner.Plan(now with { Pod = planned, WallTime = _agent.Time.GetUtcNow() }).Status;
            _agent.LocalPods?.Set(pod, status);
            return await ReportAsync(pod, status, cancellation);
        }
        catch (Exception exception) when (IsTransient(exception))
        {
            return false;
        }
    }

    /// <summary>False if the pod has changed meanwhile, or the node is offline.</summary>
    private async Task<bool> ReportAsync(Pod pod, PodStatus status, CancellationToken cancellation)
    {
        if (_agent.IsOffline())
        {
            return false;
        }

        _reporting = status;
        Pod? reported = await _reporter.ReportAsync(pod, status, cancellation);
        if (reported is not null && (pod.Status.Phase, status.Phase) is (PodPhases.Pending, PodPhases.Running))
        {
            _agent.Metrics?.PodStarts.Record(_agent.Time.GetUtcNow() - _seenAt);
        }

        lock (_gate)
        {
            // A static pod has no version. If nothing was written, a restored pod may have arrived meanwhile.
            if (reported is not null && !ReferenceEquals(reported, pod) && VersionOf(reported) >= VersionOf(_pod))
            {
                (_pod, _writtenAt) = (reported, _agent.Clock.Now);
            }

            _reporting = null;
        }

        if (IsStatic && reported is not null && !ReferenceEquals(reported.Status, status))
        {
            // The pod has taken over the status of its mirror.
            Wake();
        }

        return reported is not null;
    }

    /// <summary>Lets the API server forget a pod that has ended.</summary>
    private async Task ConfirmDeletionAsync(Pod pod, CancellationToken cancellation)
    {
        var options = new Objects.MetaV1.DeleteOptions
        {
            GracePeriodSeconds = 0,
            Preconditions = new Objects.MetaV1.Preconditions { Uid = pod.Metadata.Uid },
        };
        try
        {
            await _agent.Client.DeleteAsync(pod, options, cancellation);
        }
        catch (ApiException exception) when (exception.IsConflict || exception.IsNotFound)
        {
            // The pod is gone already, or another pod has its name.
        }
    }
}
