using System.Threading.Channels;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Microsoft.Extensions.Logging;

namespace Keelson.Client.Events;

/// <summary>
/// Writes down what happens to objects, for <c>kubectl describe</c>. Recording never waits: the events are written one
/// after the other in the background, and dropped when there are too many (client-go, tools/record/event.go).
/// </summary>
public sealed class EventRecorder : IAsyncDisposable
{
    private const int WaitingMax = 1000;
    private const int TriesMax = 12;

    /// <summary>As in client-go (tools/record/event.go).</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Channel<Event> _waiting = Channel.CreateBounded<Event>(
        new BoundedChannelOptions(WaitingMax) { SingleReader = true });

    private readonly ApiClient _client;
    private readonly EventSource _source;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly EventCorrelator _correlator;
    private readonly CancellationTokenSource _stop;
    private readonly Task _writing;
    private long _lastName;

    /// <param name="client">May create and patch events.</param>
    /// <param name="source">The component that reports, and its host if that matters.</param>
    /// <param name="time">Gives the events their times.</param>
    /// <param name="logger">Logs events that could not be written.</param>
    public EventRecorder(ApiClient client, EventSource source, TimeProvider time, ILogger logger)
    {
        _client = client.IgnoringResponses();
        _source = source;
        _time = time;
        _logger = logger;
        _correlator = new EventCorrelator(time);
        _stop = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        _writing = WriteAllAsync(_stop.Token);
    }

    /// <summary>
    /// How many events may be written at a time, for a source that would otherwise drop most of a burst. Those of one
    /// object keep their order.
    /// </summary>
    internal int WritesMax { get; init; } = 1;

    /// <summary>A reference to an object, or to a part of it.</summary>
    /// <param name="value">The object.</param>
    /// <param name="fieldPath">"spec.containers{web}", for example; empty for the whole object.</param>
    public static ObjectReference ReferenceTo(KubernetesObject value, string fieldPath = "") => new()
    {
        Kind = value.Kind.Name,
        ApiVersion = value.Kind.ApiVersion,
        Namespace = value.Metadata.Namespace,
        Name = value.Metadata.Name,
        Uid = value.Metadata.Uid,
        ResourceVersion = value.Metadata.ResourceVersion,
        FieldPath = fieldPath,
    };

    /// <summary>Records that something happened as it should.</summary>
    /// <param name="about">The object that it happened to.</param>
    /// <param name="reason">For programs: "Scheduled", for example.</param>
    /// <param name="message">For people.</param>
    public void Normal(KubernetesObject about, string reason, string message) =>
        Record(ReferenceTo(about), "Normal", reason, message);

    /// <summary>Records that something went wrong.</summary>
    /// <inheritdoc cref="Normal"/>
    public void Warning(KubernetesObject about, string reason, string message) =>
        Record(ReferenceTo(about), "Warning", reason, message);

    /// <param name="about">The object, or a part of it.</param>
    /// <param name="type">"Normal" or "Warning".</param>
    /// <param name="reason">For programs.</param>
    /// <param name="message">For people.</param>
    public void Record(ObjectReference about, string type, string reason, string message)
    {
        if (WellKnown.IsOfCheck(about.Namespace, about.Name))
        {
            return;
        }

        DateTimeOffset now = _time.GetUtcNow();
        var value = new Event
        {
            InvolvedObject = about,
            Type = type,
            Reason = reason,
            Message = message,
            Source = _source,
            ReportingComponent = _source.Component,
            ReportingInstance = _source.Host,
            FirstTimestamp = now,
            LastTimestamp = now,
            Count = 1,
        };
        value.Metadata.Namespace = about.Namespace.Length > 0 ? about.Namespace : "default";
        value.Metadata.Name = $"{about.Name}.{NextName(now):x}";
        if (!_waiting.Writer.TryWrite(value))
        {
            _logger.EventDropped(about.Name, reason, message);
        }
    }

    /// <summary>Flushes the queued events, if the server accepts them soon.</summary>
    public async ValueTask DisposeAsync()
    {
        _waiting.Writer.TryComplete();
        _stop.CancelAfter(FlushTimeout);
        await _writing;
        _stop.Dispose();
    }

    /// <summary>Nanoseconds, as in upstream's names, but never the same twice.</summary>
    private long NextName(DateTimeOffset now)
    {
        lock (_lock)
        {
            return _lastName = Math.Max(_lastName + 1, (now - DateTimeOffset.UnixEpoch).Ticks * 100);
        }
    }

    private async Task WriteAllAsync(CancellationToken cancellation)
    {
        Queue<(string About, Task Write)> running = new();
        // Not ReadAllAsync, which leaves the scheduler that it was called on.
        while (await _waiting.Reader.WaitToReadAsync(CancellationToken.None))
        {
            while (_waiting.Reader.TryRead(out Event? next))
            {
                if (_correlator.Correlate(next) is not { } value)
                {
                    continue;
                }

                string about = value.InvolvedObject.Name;
                while (running.Any(each => each.About == about))
                {
                    await running.Dequeue().Write;
                }

                running.Enqueue((about, WriteAsync(value, cancellation)));
                if (running.Count == WritesMax)
                {
                    await running.Dequeue().Write;
                }
            }
        }

        await Task.WhenAll(running.Select(static each => each.Write));
    }

    private async Task WriteAsync(Event value, CancellationToken cancellation)
    {
        try
        {
            for (int tries = 1; !await TryWriteAsync(value, tries == TriesMax, cancellation); tries++)
            {
                await Task.Delay(RetryDelay, _time, cancellation);
            }
        }
        catch (ApiException exception) when (exception.IsNamespaceTerminating || exception.IsNotFound)
        {
            // The pods of a deleted namespace all have final events, which nobody can read any more.
        }
        catch (Exception exception)
        {
            _logger.EventFailed(value.InvolvedObject.Name, value.Reason, exception.Message);
        }
    }

    /// <returns>False if the server cannot be reached, and may be later.</returns>
    private async Task<bool> TryWriteAsync(Event value, bool isLast, CancellationToken cancellation)
    {
        try
        {
            if (value.Count == 1 || !await TryPatchAsync(value, cancellation))
            {
                await _client.CreateAsync(value, cancellation);
            }

            return true;
        }
        catch (Exception exception) when (!isLast && exception is HttpRequestException or IOException)
        {
            return false;
        }
    }

    /// <returns>False if the event is gone: events live for an hour.</returns>
    private async Task<bool> TryPatchAsync(Event value, CancellationToken cancellation)
    {
        try
        {
            await _client.PatchAsync(value, PatchOf(value), PatchType.StrategicMerge, cancellation);
            return true;
        }
        catch (ApiException exception) when (exception.IsNotFound)
        {
            return false;
        }
    }

    private static byte[] PatchOf(Event value)
    {
        var buffer = new PooledBuffer();
        var json = new JsonWriter(buffer);
        json.BeginObject();
        json.Property("count");
        json.Number(value.Count);
        json.Property("lastTimestamp");
        json.Time(value.LastTimestamp!.Value, withMicroseconds: false);
        json.Property("message");
        json.Text(value.Message);
        json.EndObject();
        byte[] patch = buffer.Written.ToArray();
        buffer.Release();
        return patch;
    }
}
