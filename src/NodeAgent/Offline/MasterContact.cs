using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Client;

namespace Keelson.NodeAgent.Offline;

/// <summary>
/// Decides whether a node is offline. The responses to its heartbeats show that it is not, so the masters get further
/// requests only after a silence. The node counts as offline until the first response.
/// </summary>
internal sealed class MasterContact(TimeProvider time)
{
    /// <summary>Longer than the period of the heartbeats.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(15);

    /// <summary>How long the masters are probed before the node goes on without them.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>A slow connection must be able to bring the node back.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(20);

    private readonly TaskCompletionSource _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Period _period = new(IsOffline: true);
    private volatile Exception? _failure;
    private long _respondedAt = time.GetTimestamp();

    /// <summary>Raised with the first decision, and with each change of <see cref="IsOffline"/>.</summary>
    public event Action? Changed;

    public bool IsOffline => _period.IsOffline;

    /// <summary>Completes when a master has responded, or the node has waited long enough for that.</summary>
    public Task Decided => _decided.Task;

    /// <summary>Why the last probe has failed; null if it got no response in time.</summary>
    public Exception? Failure => _failure;

    public string Reason => Failure?.Message ?? "no response";

    /// <summary>The time since the last response, or since the start if there was none.</summary>
    public TimeSpan Silence => time.GetElapsedTime(Volatile.Read(ref _respondedAt));

    /// <summary>Runs until it is cancelled.</summary>
    /// <param name="probe">Sends any request to the masters.</param>
    public async Task RunAsync(Func<CancellationToken, Task> probe, CancellationToken cancellation)
    {
        while (true)
        {
            long silentSince = Volatile.Read(ref _respondedAt);
            Task probing = ProbeAsync(probe, cancellation);
            // A probe that takes longer goes on below.
            await probing.WaitAsync(Patience, time, cancellation).IgnoreFailure();
            cancellation.ThrowIfCancellationRequested();
            if (Volatile.Read(ref _respondedAt) == silentSince && !probing.IsCompleted)
            {
                Begin(isOffline: true);
            }

            await probing;
            Begin(isOffline: false);
            while (SilenceMax - Silence is { Ticks: > 0 } left)
            {
                await Task.Delay(left + RetryDelays.UntilReady, time, cancellation);
            }
        }
    }

    public async Task WaitUntilOnlineAsync(CancellationToken cancellation)
    {
        while (_period is { IsOffline: true } period)
        {
            await period.Ended.Task.WaitAsync(cancellation);
        }
    }

    /// <summary>Sends a request, and notes its response.</summary>
    public async Task<T> ObserveAsync<T>(Task<T> request)
    {
        try
        {
            T response = await request;
            NoteResponse();
            return response;
        }
        catch (ApiException exception) when (IsResponse(exception))
        {
            NoteResponse();
            throw;
        }
    }

    /// <summary>Sends a request unless the node is offline, and gives it up when the node goes offline.</summary>
    /// <exception cref="HttpRequestException">The node is offline.</exception>
    public async Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> send, CancellationToken cancellation)
    {
        Period period = _period;
        if (!period.IsOffline)
        {
            using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellation, period.Stop.Token);
            try
            {
                return await ObserveAsync(send(abandon.Token));
            }
            catch (OperationCanceledException) when (period.Stop.IsCancellationRequested)
            {
                cancellation.ThrowIfCancellationRequested();
            }
        }

        throw new HttpRequestException($"this node is offline: {Reason}");
    }

    /// <summary>A node whose certificate is refused can do nothing with its masters, so it stays offline.</summary>
    private static bool IsResponse(ApiException refusal) => refusal.Code != 401 && !ApiException.IsTransient(refusal);

    private void NoteResponse() => Volatile.Write(ref _respondedAt, time.GetTimestamp());

    /// <summary>Returns when a master has responded.</summary>
    private async Task ProbeAsync(Func<CancellationToken, Task> probe, CancellationToken cancellation)
    {
        while (true)
        {
            using var timeout = new CancellationTokenSource(ProbeTimeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
            try
            {
                await probe(either.Token);
                break;
            }
            catch (ApiException exception) when (IsResponse(exception))
            {
                break;
            }
            catch (Exception exception) when (exception is ApiException or HttpRequestException or IOException)
            {
                _failure = exception;
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                _failure = null;
            }

            await Task.Delay(RetryDelays.AfterFailure, time, cancellation);
        }

        NoteResponse();
    }

    private void Begin(bool isOffline)
    {
        Period last = _period;
        if (last.IsOffline != isOffline)
        {
            _period = new Period(isOffline);
            last.Ended.SetResult();
            last.Stop.Cancel();
        }

        if (last.IsOffline != isOffline || !Decided.IsCompleted)
        {
            Changed?.Invoke();
            _decided.TrySetResult();
        }
    }

    /// <summary>A time during which the node is offline, or online.</summary>
    private sealed record Period(bool IsOffline)
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationTokenSource Stop { get; } = new();
    }
}
