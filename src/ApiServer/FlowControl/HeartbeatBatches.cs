using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.FlowControl;

/// <summary>
/// Lets the lease renewals of many nodes wait for each other. They are nearly all that a quiet cluster does, and one at
/// a time each costs a sync of the log and the wake-ups of several threads.
/// </summary>
internal sealed class HeartbeatBatches(TimeProvider time)
{
    /// <summary>A larger batch saves little more, and other requests would wait behind it.</summary>
    public const int SizeMax = 25;

    /// <summary>
    /// Renewals wait only when more than this many come in a second, as from 2,500 nodes. Fewer would mostly wait in
    /// vain, and for several times as long as they take.
    /// </summary>
    public const int PerSecondMin = 250;

    /// <summary>A longer wait would be the whole tail of their latency, and would save little more.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(8);

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private TaskCompletionSource? _batch;
    private int _size;
    private string? _lastNode;
    private long _windowBeganAt;
    private int _inWindow;
    private int _inWindowBefore;

    /// <summary>Completes when the request may go on, which any other than a renewal may at once.</summary>
    public Task WaitAsync(RequestInfo request) =>
        request is { Namespace: WellKnown.NodeLeaseNamespace, Resource: "leases", Verb: "update" or "patch" }
            ? Join(request.Name)
            : Task.CompletedTask;

    private Task Join(string node)
    {
        lock (_lock)
        {
            // A writer that only waits for its own last call has nobody to share a batch with.
            bool isAlone = _lastNode == node;
            _lastNode = node;
            if ((isAlone || CountRenewal() <= PerSecondMin) && _batch is null)
            {
                return Task.CompletedTask;
            }

            TaskCompletionSource batch = _batch ?? Begin();
            if (++_size == SizeMax)
            {
                Release(batch);
            }

            return batch.Task;
        }
    }

    /// <summary>Returns the renewals of this second or of the one before, whichever are more.</summary>
    private int CountRenewal()
    {
        TimeSpan age = time.GetElapsedTime(_windowBeganAt);
        if (age >= Window)
        {
            _inWindowBefore = age < 2 * Window ? _inWindow : 0;
            (_windowBeganAt, _inWindow) = (time.GetTimestamp(), 0);
        }

        return Math.Max(++_inWindow, _inWindowBefore);
    }

    private TaskCompletionSource Begin()
    {
        var batch = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        (_batch, _size) = (batch, 0);
        _ = ReleaseLaterAsync(batch);
        return batch;
    }

    private async Task ReleaseLaterAsync(TaskCompletionSource batch)
    {
        await Task.Delay(WaitMax, time);
        lock (_lock)
        {
            Release(batch);
        }
    }

    private void Release(TaskCompletionSource batch)
    {
        if (_batch == batch)
        {
            _batch = null;
        }

        batch.TrySetResult();
    }
}
