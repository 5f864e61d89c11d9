using Keelson.Base;
using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// Runs a loop of a continuous backup, and repeats a step that fails. It has a thread of its own, which can be left
/// behind, because a call to a share may never return.
/// </summary>
/// <param name="interval">The time between two pieces.</param>
internal sealed class BackupThread(TimeSpan interval, Action<string> warn)
{
    /// <summary>With the usual interval, a target that works again is noticed within half a minute.</summary>
    private const int PauseIntervalsMax = 6;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly ThreadSignal _signal = new();
    private readonly ExponentialBackoff _backoff = new(
        RetryDelays.AfterFailure, new(Math.Max(PauseIntervalsMax * interval.Ticks, RetryDelays.AfterFailure.Ticks)));

    private TimeSpan _pause;
    private Thread? _thread;
    private volatile string? _error;
    private volatile bool _isStopping;
    private volatile bool _isAbandoned;

    /// <summary>Why the last step failed; null if it did not.</summary>
    public string? Error => _error;

    /// <param name="step">Is told whether the store stops, and returns how long to sleep unless woken.</param>
    /// <param name="hasRecovered">Whether a step without an error ends the failure before it.</param>
    /// <param name="resources">Disposed when the loop ends.</param>
    public void Start(Func<bool, TimeSpan> step, Func<bool> hasRecovered, IDisposable? resources)
    {
        _thread = new Thread(() => Run(step, hasRecovered, resources)) { Name = "keelson backup", IsBackground = true };
        _thread.UnsafeStart();
    }

    /// <summary>A loop that has failed keeps its pause.</summary>
    public void Wake()
    {
        if (_error is null)
        {
            _signal.Set();
        }
    }

    /// <summary>Lets the loop finish its work, unless that fails or takes long.</summary>
    public void Stop()
    {
        if (!_isAbandoned)
        {
            _isStopping = true;
            _signal.Set();
            _thread?.Join(StopTimeout);
            _isAbandoned = true;
        }
    }

    private void Run(Func<bool, TimeSpan> step, Func<bool> hasRecovered, IDisposable? resources)
    {
        using IDisposable? owned = resources;
        while (!_isAbandoned)
        {
            bool isStopping = _isStopping;
            TimeSpan sleep = TryStep(() => step(isStopping), hasRecovered);
            if (sleep == TimeSpan.Zero)
            {
                continue;
            }

            if (isStopping)
            {
                return;
            }

            _signal.Wait(sleep);
        }
    }

    /// <summary>Returns how long to sleep.</summary>
    internal TimeSpan TryStep(Func<TimeSpan> step, Func<bool> hasRecovered)
    {
        try
        {
            TimeSpan sleep = step();
            if (_error is not null && hasRecovered())
            {
                warn("what had failed works again");
                (_error, _pause) = (null, TimeSpan.Zero);
            }

            return sleep;
        }
        catch (Exception exception)
        {
            // Whatever goes wrong with a backup must not end the program that it protects.
            if (_error is null && !_isAbandoned)
            {
                warn($"it failed, and is tried again: {exception.Message}");
            }

            _error = exception.Message;
            _pause = _backoff.After(_pause);
            return _pause;
        }
    }
}
