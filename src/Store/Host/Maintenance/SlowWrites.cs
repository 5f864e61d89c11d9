using Keelson.Store.Host.Order;

namespace Keelson.Store.Host.Maintenance;

/// <summary>
/// Keeps few changes in memory while few are made. The usual limits suit heavy load, and a small cluster would grow
/// for hours until it reaches them. Maintenance only.
/// </summary>
internal sealed class SlowWrites(StoreParts parts)
{
    /// <summary>Writes are slow if they take longer than this for a quarter of a checkpoint.</summary>
    private const long WindowMilliseconds = 10_000;

    private const int SlowDivisor = 4;

    /// <summary>By this factor, checkpoints and the history's tail are then smaller.</summary>
    private const int SizeDivisor = 16;

    /// <summary>An early checkpoint writes at most this many bytes of pages for each byte of history.</summary>
    private const int PageBytesFactorMax = 2;

    private long? _windowBegan;
    private long _bytesBefore;
    private bool _isSlow;

    /// <summary>Unwritten bytes count in whole chunks, so a single write can amount to one.</summary>
    public bool WantsCheckpoint => _isSlow
        && parts.History.UnwrittenBytes > (parts.Tuning.CheckpointBytes / SizeDivisor) + parts.Tuning.HistoryChunkBytes
        && parts.Pages.DirtyBytes <= PageBytesFactorMax * parts.History.UnwrittenBytes;

    public long TailBytesMax => parts.History.Options.TailBytesMax / (_isSlow ? SizeDivisor : 1);

    /// <param name="now">In monotonic milliseconds.</param>
    public void Measure(long now)
    {
        long bytes = parts.Machine.RecordedBytes;
        bool isFast = bytes - _bytesBefore > parts.Tuning.CheckpointBytes / SlowDivisor;
        _windowBegan ??= now;
        if (isFast || now - _windowBegan >= WindowMilliseconds)
        {
            _isSlow = !isFast && parts.Tuning.ShrinksWhenSlow;
            (_windowBegan, _bytesBefore) = (now, bytes);
        }
    }
}
