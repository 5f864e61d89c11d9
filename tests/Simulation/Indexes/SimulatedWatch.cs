using System.Threading.Tasks.Sources;
using Keelson.Store;

namespace Keelson.Simulation.Indexes;

/// <summary>
/// A watch that lags until it is flushed. Its consumer runs inside that call, so a check that asks for progress has it
/// at once, and never begins its wait in real time.
/// </summary>
/// <param name="stop">It is only polled, because a real timer cancels it.</param>
internal sealed class SimulatedWatch(
    StoreTimeline timeline, KeyRange keys, long first, IndexFault fault, CancellationToken stop)
    : IAsyncEnumerable<WatchBatch>, IAsyncEnumerator<WatchBatch>, IValueTaskSource<bool>
{
    private ManualResetValueTaskSourceCore<bool> _next;
    private long _covered = first - 1;
    private bool _isWaiting;

    public WatchBatch Current { get; private set; } = null!;

    public bool HasEnded { get; private set; }

    private bool IsCompacted => _covered + 1 < timeline.Compacted;

    public IAsyncEnumerator<WatchBatch> GetAsyncEnumerator(CancellationToken cancellationToken = default) => this;

    public ValueTask<bool> MoveNextAsync()
    {
        if (IsCompacted)
        {
            throw new StoreException(StoreError.Compacted);
        }

        _next.Reset();
        _isWaiting = true;
        return new ValueTask<bool>(this, _next.Version);
    }

    public ValueTask DisposeAsync()
    {
        HasEnded = true;
        return default;
    }

    public void Flush()
    {
        if (IsCompacted || stop.IsCancellationRequested)
        {
            Break();
        }
        else if (_isWaiting)
        {
            long after = _covered + (fault == IndexFault.CheckBeginsLate ? 1 : 0);
            IEnumerable<WatchChange> changes = timeline.ListChanges(keys, after)
                .Where(change => !change.IsDelete || fault != IndexFault.DeletionsNotChecked);
            _covered = Math.Max(_covered, timeline.Revision);
            (Current, _isWaiting) = (new WatchBatch([.. changes], _covered), false);
            _next.SetResult(true);
        }
    }

    public void NoteCompaction()
    {
        if (IsCompacted)
        {
            Break();
        }
    }

    public void Break()
    {
        if (_isWaiting)
        {
            _isWaiting = false;
            _next.SetException(new StoreException(StoreError.Stopped));
        }
    }

    public bool GetResult(short token) => _next.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _next.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _next.OnCompleted(continuation, state, token, flags & ~ValueTaskSourceOnCompletedFlags.UseSchedulingContext);
}
