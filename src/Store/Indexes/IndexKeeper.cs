using Keelson.Base;
using Keelson.Base.Identity;

namespace Keelson.Store.Indexes;

/// <summary>
/// A view watches only its own entries, so it would miss an item that is written without the index. While an index has
/// views, one task follows its collection for all of them, and gives such items their entries.
/// </summary>
internal sealed class IndexKeeper(IndexMonitor monitor)
{
    private readonly Lock _lock = new();
    private Shift? _shift;

    /// <summary>The work goes on until each caller has left.</summary>
    public Shift Join()
    {
        lock (_lock)
        {
            if (_shift is not { Failure: null })
            {
                _shift = new Shift();
                Shift shift = _shift;
                _ = Task.Run(() => RunAsync(shift));
            }

            _shift.Views++;
            return _shift;
        }
    }

    public void Leave(Shift shift)
    {
        lock (_lock)
        {
            if (--shift.Views > 0)
            {
                return;
            }

            if (_shift == shift)
            {
                _shift = null;
            }
        }

        shift.Ended.Cancel();
    }

    private async Task RunAsync(Shift shift)
    {
        CancellationToken stop = shift.Ended.Token;
        try
        {
            while (true)
            {
                await Task.Delay(await FollowAsync(stop), stop);
            }
        }
        catch (Exception exception)
        {
            shift.Failure = exception;
            await shift.Ended.CancelAsync();
        }
    }

    /// <returns>How long to wait before the next attempt.</returns>
    private async Task<TimeSpan> FollowAsync(CancellationToken stop)
    {
        try
        {
            Revision settled = (await monitor.SettleAsync(progress: null, stop)).Revision;
            var items = KeyRange.Prefix(monitor.Repair.Layout.Items);
            IKeelsonStore store = monitor.Repair.Store;
            await foreach (WatchBatch batch in store.WatchAsync(items, settled.Next(), cancellation: stop))
            {
                if (batch.Revision > settled)
                {
                    settled = (await monitor.SettleAsync(progress: null, stop)).Revision;
                    // The writes of this pause share the next check.
                    await Task.Delay(RetryDelays.WithinRequest, stop);
                }
            }
        }
        catch (StoreException exception)
            when (exception.IsTransient || exception.IsOfLostRevision || exception.Error == StoreError.NoSpace)
        {
            // The next check covers the changes that were missed.
            return exception.RetryDelay;
        }

        return RetryDelays.UntilReady;
    }

    /// <summary>The time from a first view to the end of the last.</summary>
    internal sealed class Shift
    {
        /// <summary>It has no timer, and so needs no disposal.</summary>
        public CancellationTokenSource Ended { get; } = new();

        /// <summary>Why the work has ended; null while it goes on.</summary>
        public Exception? Failure { get; set; }

        public int Views { get; set; }
    }
}
