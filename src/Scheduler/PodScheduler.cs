using Keelson.Base;
using Keelson.Client.Caches;
using Keelson.Objects.AppsV1;
using Keelson.Objects.PolicyV1;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Writes;

namespace Keelson.Scheduler;

/// <summary>
/// Assigns pods to nodes. One task keeps the cluster state and decides on one pod at a time; the decisions are written
/// concurrently in the background.
/// </summary>
internal sealed class PodScheduler
{
    private readonly SchedulerOptions _options;
    private readonly ClusterChanges _changes = new();
    private readonly SchedulerCore _core;
    private readonly DeviceCaches _devices;
    private readonly SchedulerMetrics? _metrics;
    private readonly long _startedAt;

    public PodScheduler(SchedulerOptions options)
    {
        _options = options;
        _metrics = options.Meter is null ? null : new SchedulerMetrics(options.Meter);
        _startedAt = options.Time.GetTimestamp();
        SharedInformers informers = options.Informers;
        ILister<PodDisruptionBudget> budgets = informers.For<PodDisruptionBudget>().Lister;
        _devices = new DeviceCaches(informers, _changes);
        _core = new SchedulerCore(options.Settings, options.Random, StorageCaches.Follow(informers, _changes))
        {
            Claims = _devices.Lookup,
            Budgets = ns => budgets.List(ns),
            SiblingsOf = new Siblings(
                informers.For<Service>(),
                informers.For<ReplicaSet>().Lister,
                informers.For<StatefulSet>().Lister,
                informers.For<ReplicationController>().Lister).Select,
        };
        informers.For<Node>().AddHandler(_changes.HandlerOf<Node>(
            static node => $"node/{node.Metadata.Name}",
            static (scheduler, node) => scheduler.PutNode(node),
            static (scheduler, node) => scheduler.RemoveNode(node.Metadata.Name)));
        informers.For<Namespace>().AddHandler(_changes.HandlerOf<Namespace>(
            static ns => $"namespace/{ns.Metadata.Name}",
            static (scheduler, ns) => scheduler.PutNamespace(ns.Metadata.Name, ns.Metadata.Labels),
            static (scheduler, ns) => scheduler.PutNamespace(ns.Metadata.Name, null)));
        informers.For<Pod>().AddHandler(_changes.HandlerOf<Pod>(
            static pod => $"pod/{pod.Metadata.Uid}",
            (scheduler, pod) => scheduler.PutPod(pod, Now),
            static (scheduler, pod) => scheduler.RemovePod(pod.Metadata.Uid)));
    }

    private TimeSpan Now => _options.Time.GetElapsedTime(_startedAt);

    /// <summary>
    /// Works until it is cancelled, and may be called again then, as leaders of an election come and go.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        _options.Informers.Start();
        using var extenders = new ExtenderChain(_options);
        await using var writer = new DecisionWriter(_options, extenders);
        try
        {
            _changes.SetRunning(true);
            await _options.Informers.WaitForBuiltInAsync(cancellation);
            while (!await TryAsync(() => _devices.CatchUpAsync(_options.Client, cancellation), cancellation))
            {
                // The failure is logged.
            }

            ApplyChanges();
            _core.BeginTerm(Now);
            await ScheduleAsync(writer, extenders, cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Another scheduler leads, or the process ends.
        }
        finally
        {
            _changes.SetRunning(false);
        }
    }

    private async Task ScheduleAsync(DecisionWriter writer, ExtenderChain extenders, CancellationToken cancellation)
    {
        Func<Task> step = () => StepAsync(writer, extenders, cancellation);
        while (true)
        {
            await TryAsync(step, cancellation);
        }
    }

    private async Task StepAsync(DecisionWriter writer, ExtenderChain extenders, CancellationToken cancellation)
    {
        ApplyChanges();
        TimeSpan start = Now;
        Decision? decision = _core.Next(start);
        while (decision is Decision.Consult consult)
        {
            await extenders.ConsultAsync(consult.Pod, consult.Asked, cancellation);
            decision = _core.Resume(consult, Now);
        }

        if (decision is null)
        {
            await _changes.WaitAsync(_core.NextIn(Now), _options.Time, cancellation);
        }
        else
        {
            await writer.StartAsync(decision, Measure(decision, start), cancellation);
        }
    }

    private void ApplyChanges() =>
        _changes.ApplyTo(_core, (key, failure) => _options.Logger.ChangeFailed(failure, key));

    /// <summary>A failure with one object must not leave all other pods without a node.</summary>
    private async Task<bool> TryAsync(Func<Task> work, CancellationToken cancellation)
    {
        try
        {
            await work();
            return true;
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            _options.Logger.SchedulingFailed(failure);
            await Task.Delay(RetryDelays.AfterFailure, _options.Time, cancellation);
            return false;
        }
    }

    /// <summary>Returns what is told whether the decision was written.</summary>
    private Action<bool> Measure(Decision decision, TimeSpan start)
    {
        _metrics?.Searched(Now - start);
        (TimeSpan added, int failures) = (_metrics is null ? null : _core.FindAttempts(decision.Pod)) ?? (start, 0);
        string profile = decision.Pod.Spec.SchedulerName;
        return isWritten =>
        {
            if (!isWritten)
            {
                Fail(decision);
                _metrics?.Attempted(profile, "error", Now - start);
            }
            else if (decision is Decision.Bind)
            {
                _metrics?.Attempted(profile, "scheduled", Now - start);
                _metrics?.Scheduled(failures + 1, Now - added);
            }
            else if (decision is Decision.Claim claim)
            {
                _changes.Put(
                    $"claimed/{claim.Pod.Metadata.Uid}",
                    scheduler => scheduler.ClaimsWritten(claim.Reservation, isWritten: true, Now));
            }
            else if (decision is not Decision.Reserve)
            {
                _metrics?.Attempted(profile, "unschedulable", Now - start);
            }
        };
    }

    /// <summary>The decision could not be written.</summary>
    private void Fail(Decision decision) => _changes.Put(
        $"failed/{decision.GetType().Name}/{decision.Pod.Metadata.Uid}",
        scheduler => scheduler.WriteFailed(decision, Now));
}
