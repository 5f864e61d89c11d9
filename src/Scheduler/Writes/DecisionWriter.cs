using Keelson.Client;
using Keelson.Client.Events;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Devices;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Writes;

/// <summary>Carries decisions out, many at a time.</summary>
internal sealed class DecisionWriter : IAsyncDisposable
{
    /// <summary>Leaves room for events that take longer than their bindings.</summary>
    private const int EventsPerWrite = 2;

    private readonly SchedulerOptions _options;
    private readonly Dictionary<string, EventRecorder> _events;
    private readonly ExtenderChain _extenders;
    private readonly ClaimWriter _claims;
    private readonly SemaphoreSlim _slots;

    public DecisionWriter(SchedulerOptions options, ExtenderChain extenders)
    {
        (_options, _extenders, _claims) = (options, extenders, new ClaimWriter(options.Client, options.Time));
        _slots = new SemaphoreSlim(options.WritesMax);
        _events = options.Settings.Profiles.ToDictionary(
            static profile => profile.Name,
            profile => new EventRecorder(
                options.Client, new EventSource { Component = profile.Name }, options.Time, options.Logger)
            {
                WritesMax = EventsPerWrite * options.WritesMax,
            },
            StringComparer.Ordinal);
    }

    /// <summary>Waits for a free write slot, then returns while the decision is being written.</summary>
    /// <param name="ended">Told whether the decision was written.</param>
    /// <param name="cancellation">Cancels the wait, but not the write.</param>
    public async Task StartAsync(Decision decision, Action<bool> ended, CancellationToken cancellation)
    {
        try
        {
            await _slots.WaitAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            // The next leader term reuses this term's state, so undo the decision.
            ended(false);
            throw;
        }

        _ = ExecuteAsync(decision, ended);
    }

    /// <summary>Waits for what has begun.</summary>
    public async ValueTask DisposeAsync()
    {
        for (int slot = 0; slot < _options.WritesMax; slot++)
        {
            await _slots.WaitAsync();
        }

        await Task.WhenAll(_events.Values.Select(static events => events.DisposeAsync().AsTask()));
        _slots.Dispose();
    }

    private async Task ExecuteAsync(Decision decision, Action<bool> ended)
    {
        Pod pod = decision.Pod;
        try
        {
            await (decision switch
            {
                Decision.Bind bind => BindAsync(pod, bind.Node),
                Decision.Reserve reserve => ReserveAsync(reserve.Reservation),
                Decision.Claim claim => ClaimAsync(claim.Reservation),
                Decision.Deallocate release => DeallocateAsync(release),
                Decision.GiveUp failure =>
                    WarnAsync(pod, failure.Reason, PodStatusPatch.Failed(pod, failure.Reason, _options.Time)),
                Decision.Preempt preempt => PreemptAsync(preempt),
                Decision.Wait wait => WaitAsync(pod, wait.Reason, wait.Node),
                _ => throw new ArgumentOutOfRangeException(nameof(decision)),
            });
            ended(true);
        }
        catch (Exception exception)
        {
            if (exception is not ApiException { IsNotFound: true })
            {
                _options.Logger.DecisionFailed(pod.Metadata.Namespace, pod.Metadata.Name, exception.Message);
            }

            ended(false);
        }
        finally
        {
            _slots.Release();
        }
    }

    private EventRecorder EventsOf(Pod pod) => _events[pod.Spec.SchedulerName];

    private Task WarnAsync(Pod pod, string reason, ApiRequest? status)
    {
        EventsOf(pod).Warning(pod, "FailedScheduling", reason);
        return SendAsync(status);
    }

    private Task WaitAsync(Pod pod, string reason, string node) =>
        WarnAsync(pod, reason, PodStatusPatch.Waiting(pod, reason, node, _options.Time));

    private async Task PreemptAsync(Decision.Preempt preempt)
    {
        await WaitAsync(preempt.Pod, preempt.Reason, preempt.Node);
        await Task.WhenAll(preempt.Victims.Select(victim => DeleteAsync(victim, preempt)));
    }

    private async Task DeallocateAsync(Decision.Deallocate release)
    {
        await _claims.DeallocateAsync(release.Target);
        await WaitAsync(release.Pod, release.Reason, "");
    }

    private async Task ReserveAsync(Reservation reservation)
    {
        try
        {
            foreach (KubernetesObject value in reservation.Writes)
            {
                await _options.Client.UpdateAsync(value);
            }
        }
        catch (ApiException refusal) when (!refusal.IsConflict)
        {
            await WarnAsync(reservation.Pod, $"running PreBind plugin \"VolumeBinding\": {refusal.Message}", null);
            throw;
        }
    }

    private async Task ClaimAsync(DeviceReservation reservation)
    {
        try
        {
            await _claims.ReserveAsync(reservation);
        }
        catch (Exception refusal) when (refusal is SchedulingException or ApiException { IsConflict: false })
        {
            string reason = $"running PreBind plugin \"DynamicResources\": {refusal.Message}";
            await WarnAsync(reservation.Pod, reason, PodStatusPatch.Failed(reservation.Pod, reason, _options.Time));
            throw;
        }
    }

    private async Task BindAsync(Pod pod, string node)
    {
        ExtenderClient? binder = _extenders.FindBinder(pod);
        try
        {
            await (binder?.BindAsync(pod, node) ?? SendBindingAsync(pod, node));
        }
        catch (Exception refusal) when (binder is not null
            ? ExtenderClient.IsFailure(refusal)
            : refusal is ApiException api && !api.IsConflict && !api.IsNotFound)
        {
            string reason =
                binder is null ? $"running Bind plugin \"DefaultBinder\": {refusal.Message}" : refusal.Message;
            await WarnAsync(pod, reason, PodStatusPatch.NotBound(pod, reason, _options.Time));
            throw;
        }

        EventsOf(pod).Normal(pod, "Scheduled", $"Successfully assigned {ObjectKey.Of(pod)} to {node}");
    }

    private Task<ApiDocument> SendBindingAsync(Pod pod, string node)
    {
        var binding = new Binding { Target = new ObjectReference { Kind = "Node", Name = node } };
        binding.Metadata.Namespace = pod.Metadata.Namespace;
        binding.Metadata.Name = pod.Metadata.Name;
        // The pod may have been deleted and created again under its name.
        binding.Metadata.Uid = pod.Metadata.Uid;
        return _options.Client.Connection.SendAsync(
            new ApiRequest(ApiVerb.Create, Pod.Definition)
            {
                Namespace = pod.Metadata.Namespace,
                Name = pod.Metadata.Name,
                Subresource = "binding",
                Body = binding,
            },
            CancellationToken.None);
    }

    private async Task DeleteAsync(PodRow victim, Decision.Preempt preempt)
    {
        Pod pod = victim.Pod;
        bool isMarked = false;
        try
        {
            await SendAsync(PodStatusPatch.Preempted(pod, preempt.Pod.Spec.SchedulerName, _options.Time));
            isMarked = true;
            await _options.Client.DeleteAsync(pod, new Objects.MetaV1.DeleteOptions
            {
                Preconditions = new Objects.MetaV1.Preconditions { Uid = pod.Metadata.Uid },
            });
            EventsOf(preempt.Pod).Normal(
                pod, "Preempted", $"Preempted by pod {preempt.Pod.Metadata.Uid} on node {preempt.Node}");
        }
        catch (ApiException exception) when (exception.IsNotFound || (exception.IsConflict && isMarked))
        {
            // The pod is already gone, or its name belongs to another by now.
        }
    }

    private Task SendAsync(ApiRequest? request) => request is null
        ? Task.CompletedTask
        : _options.Client.Connection.SendAsync(request with { IgnoresResponse = true }, CancellationToken.None);
}
