using Keelson.Client;
using Keelson.Client.Events;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Writes;

/// <summary>Carries decisions out, many at a time.</summary>
internal sealed class DecisionWriter : IAsyncDisposable
{
    private readonly SchedulerOptions _options;
    private readonly EventRecorder _events;
    private readonly SemaphoreSlim _slots;

    public DecisionWriter(SchedulerOptions options)
    {
        _options = options;
        _slots = new SemaphoreSlim(options.WritesMax);
        _events = new EventRecorder(
            options.Client, new EventSource { Component = options.Name }, options.Time, options.Logger);
    }

    /// <summary>Waits for a free write slot, then returns while the decision is being written.</summary>
    /// <param name="ended">Told whether it was written.</param>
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

        await _events.DisposeAsync();
        _slots.Dispose();
    }

    private async Task ExecuteAsync(Decision decision, Action<bool> ended)
    {
        Pod pod = decision.Pod;
        try
        {
            switch (decision)
            {
                case Decision.Bind bind:
                    await BindAsync(pod, bind.Node);
                    _events.Normal(
                        pod,
                        "Scheduled",
                        $"Successfully assigned {pod.Metadata.Namespace}/{pod.Metadata.Name} to {bind.Node}");
                    break;
                case Decision.Reserve reserve:
                    await ReserveAsync(reserve.Reservation);
                    break;
                case Decision.GiveUp failure:
                    _events.Warning(pod, "FailedScheduling", failure.Reason);
                    await SendAsync(PodStatusPatch.Failed(pod, failure.Reason, _options.Time));
                    break;
                case Decision.Preempt preempt:
                    _events.Warning(pod, "FailedScheduling", preempt.Reason);
                    await SendAsync(PodStatusPatch.Waiting(pod, preempt.Reason, preempt.Node, _options.Time));
                    await Task.WhenAll(preempt.Victims.Select(victim => DeleteAsync(victim, preempt)));
                    break;
                case Decision.Wait wait:
                    _events.Warning(pod, "FailedScheduling", wait.Reason);
                    await SendAsync(PodStatusPatch.Waiting(pod, wait.Reason, wait.Node, _options.Time));
                    break;
            }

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
            _events.Warning(
                reservation.Pod, "FailedScheduling", $"running PreBind plugin \"VolumeBinding\": {refusal.Message}");
            throw;
        }
    }

    private async Task BindAsync(Pod pod, string node)
    {
        try
        {
            await SendBindingAsync(pod, node);
        }
        catch (ApiException refusal) when (!refusal.IsConflict && !refusal.IsNotFound)
        {
            string reason = $"running Bind plugin \"DefaultBinder\": {refusal.Message}";
            _events.Warning(pod, "FailedScheduling", reason);
            await SendAsync(PodStatusPatch.NotBound(pod, reason, _options.Time));
            throw;
        }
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
            await SendAsync(PodStatusPatch.Preempted(pod, _options.Name, _options.Time));
            isMarked = true;
            await _options.Client.DeleteAsync(pod, new Objects.MetaV1.DeleteOptions
            {
                Preconditions = new Objects.MetaV1.Preconditions { Uid = pod.Metadata.Uid },
            });
            _events.Normal(pod, "Preempted", $"Preempted by pod {preempt.Pod.Metadata.Uid} on node {preempt.Node}");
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
