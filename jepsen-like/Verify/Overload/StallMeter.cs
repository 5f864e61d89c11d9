using System.Diagnostics;

namespace Keelson.Chaos.Overload;

/// <summary>
/// Measures how long this machine stalls a nearly idle thread. Members that are stalled that long are right to elect a
/// new leader.
/// </summary>
internal sealed class StallMeter : IDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private readonly Thread _thread;
    private volatile bool _isStopping;
    private long _longest;

    public StallMeter()
    {
        _thread = new Thread(Measure) { IsBackground = true, Name = "stalls" };
        _thread.Start();
    }

    public TimeSpan Longest => TimeSpan.FromTicks(Volatile.Read(ref _longest));

    public void Dispose()
    {
        _isStopping = true;
        _thread.Join();
    }

    private void Measure()
    {
        while (!_isStopping)
        {
            long began = Stopwatch.GetTimestamp();
            Thread.Sleep(Step);
            Volatile.Write(ref _longest, Math.Max(_longest, Stopwatch.GetElapsedTime(began).Ticks));
        }
    }
}
