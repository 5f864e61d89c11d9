using System.Diagnostics;

namespace Keelson.Store.Host.Order;

/// <summary>Measures trimming: the time of each slice on the apply thread, and of a whole compaction.</summary>
internal sealed class TrimTiming(IStoreObserver? observer)
{
    private long _began;
    private long _sliceBegan;

    public void BeginSlice()
    {
        if (observer is not null)
        {
            _sliceBegan = Stopwatch.GetTimestamp();
            if (_began == 0)
            {
                _began = _sliceBegan;
            }
        }
    }

    public void EndSlice() => observer?.TrimSliced(Stopwatch.GetElapsedTime(_sliceBegan));

    /// <summary>Nothing is left to trim.</summary>
    public void Finish()
    {
        if (_began != 0)
        {
            observer!.Trimmed(Stopwatch.GetElapsedTime(_began));
            _began = 0;
        }
    }
}
