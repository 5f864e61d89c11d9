using System.Diagnostics;
using Keelson.Store.Host.Engine;

namespace Keelson.Store.Host.Diagnostics;

/// <summary>The metrics of an embedded store. No clock is read while there is no listener.</summary>
/// <remarks>
/// The first meter of a process costs ten milliseconds, half of what a short-lived program needs to open a store. A
/// process with a listener has already paid that, so the instruments are created only once there is one: at the start,
/// or in a later call.
/// </remarks>
internal sealed class StoreMeter : IDisposable
{
    private const long IntervalMillisecondsMax = 1000;

    private readonly Func<StoreEngine> _current;
    private readonly string _directory;
    private readonly Func<bool> _isMeasuring;
    private readonly Func<ContinuousBackupStatus?>? _backup;
    private readonly Lock _lock = new();
    private volatile StoreInstruments? _instruments;
    private long _nextCheckAt;
    private long _interval = 1;
    private bool _isDisposed;

    /// <param name="current">Returns the engine to measure.</param>
    /// <param name="directory">Tells the stores of one program apart.</param>
    /// <param name="isMeasuring">Whether this process may have a listener.</param>
    public StoreMeter(
        Func<StoreEngine> current,
        string directory,
        Func<bool> isMeasuring,
        Func<ContinuousBackupStatus?>? backup = null)
    {
        _backup = backup;
        _current = current;
        _directory = directory;
        _isMeasuring = isMeasuring;
        FindInstruments();
    }

    public void CountRange() => Instruments?.Ranges.Add(1);

    /// <summary>The start timestamp for <see cref="EndCommit"/>; 0 without a listener.</summary>
    public long BeginCommit() => Instruments?.Commits.Enabled == true ? Stopwatch.GetTimestamp() : 0;

    public void EndCommit(long began)
    {
        if (began != 0)
        {
            _instruments?.Commits.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _instruments?.Dispose();
        }
    }

    /// <summary>Null while this process has no listener.</summary>
    private StoreInstruments? Instruments =>
        _instruments ?? (Environment.TickCount64 < Volatile.Read(ref _nextCheckAt) ? null : FindInstruments());

    private StoreInstruments? FindInstruments()
    {
        // Back off, because the check allocates and a read into the caller's buffer should not.
        _interval = Math.Min(2 * _interval, IntervalMillisecondsMax);
        Volatile.Write(ref _nextCheckAt, Environment.TickCount64 + _interval);
        if (!_isMeasuring())
        {
            return null;
        }

        lock (_lock)
        {
            return _isDisposed ? null : _instruments ??= new StoreInstruments(_current, _directory, _backup);
        }
    }
}
