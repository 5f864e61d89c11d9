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
    /// Less than a renewal takes at kube-apiserver's 99th percentile. With 1,000 nodes, a wait of 100 ms would save
    /// only a few hundredths of a core.
    /// </summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(8);

    /// <summary>A batch begins only this soon after another node's renewal, so a lone writer never waits.</summary>
    public static readonly TimeSpan GapMax = 2 * WaitMax;

    private readonly Lock _lock = new();
    private TaskCompletionSource? _batch;
    private int _size;
    private string? _lastNode;
    private long _lastAt;

    /// <summary>Completes when the request may go on, which any other than a renewal may at once.</summary>
    public Task WaitAsync(RequestInfo request) =>
        request is { Namespace: WellKnown.NodeLeaseNamespace, Resource: "leases", Verb: "update" or "patch" }
            ? Join(request.Name)
            : Task.CompletedTask;

    private Task Join(string node)
    {
        lock (_lock)
        {
            bool isAlone = _lastNode is null || _lastNode == node || time.GetElapsedTime(_lastAt) > GapMax;
            (_lastNode, _lastAt) = (node, time.GetTimestamp());
            if (_batch is null && isAlone)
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
