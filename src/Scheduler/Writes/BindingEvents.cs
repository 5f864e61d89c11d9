using Keelson.Client;
using Keelson.Client.Events;

namespace Keelson.Scheduler.Writes;

/// <summary>
/// Writes the event "Scheduled" for many pods at a time. An <see cref="EventRecorder"/> writes one after the other, so
/// it would fall behind the bindings and drop most. Bindings never wait for events.
/// </summary>
internal sealed class BindingEvents(SchedulerOptions options) : IAsyncDisposable
{
    /// <summary>Leaves room for events that take longer than their bindings.</summary>
    private const int WritesPerBinding = 2;

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly ApiClient _client = options.Client.IgnoringResponses();
    private readonly SemaphoreSlim _slots = new(WritesPerBinding * options.WritesMax);
    private readonly CancellationTokenSource _stop = new(Timeout.InfiniteTimeSpan, options.Time);

    /// <param name="fallback">Queues, retries and logs an event that cannot be written at once.</param>
    public void Record(Pod pod, string node, EventRecorder fallback) => _ = WriteAsync(EventOf(pod, node), fallback);

    public async ValueTask DisposeAsync()
    {
        _stop.CancelAfter(FlushTimeout);
        for (int slot = 0; slot < WritesPerBinding * options.WritesMax; slot++)
        {
            await _slots.WaitAsync();
        }

        _slots.Dispose();
        _stop.Dispose();
    }

    private Event EventOf(Pod pod, string node)
    {
        DateTimeOffset now = options.Time.GetUtcNow();
        long nanoseconds = (now - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        return new Event
        {
            Metadata = { Namespace = pod.Metadata.Namespace, Name = $"{pod.Metadata.Name}.{nanoseconds:x}" },
            InvolvedObject = EventRecorder.ReferenceTo(pod),
            Type = "Normal",
            Reason = "Scheduled",
            Message = $"Successfully assigned {ObjectKey.Of(pod)} to {node}",
            Source = { Component = pod.Spec.SchedulerName },
            ReportingComponent = pod.Spec.SchedulerName,
            FirstTimestamp = now,
            LastTimestamp = now,
            Count = 1,
        };
    }

    private async Task WriteAsync(Event value, EventRecorder fallback)
    {
        void Defer() => fallback.Record(value.InvolvedObject, value.Type, value.Reason, value.Message);
        if (!await _slots.WaitAsync(TimeSpan.Zero))
        {
            Defer();
            return;
        }

        try
        {
            await _client.CreateAsync(value, _stop.Token);
        }
        catch (Exception)
        {
            // The recorder logs the failure if it lasts.
            Defer();
        }
        finally
        {
            _slots.Release();
        }
    }
}
