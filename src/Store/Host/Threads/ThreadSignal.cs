using Keelson.Base;
using Keelson.Store.Host.Disk;

namespace Keelson.Store.Host.Threads;

/// <summary>
/// An auto-reset event for one thread, on a futex. The runtime's monitors and events wake the thread while their own
/// lock is still held, so it often blocks again immediately: three thread switches instead of one, several times per
/// batch.
/// </summary>
/// <remarks>
/// A <see cref="Wait"/> that starts after <see cref="Set"/>, or is in progress, returns. Several calls of
/// <see cref="Set"/> may count as one, and a wait may end early, as futex(2) says.
/// </remarks>
internal sealed class ThreadSignal
{
    private const int Idle = 0;
    private const int Signalled = 1;
    private const int Sleeping = -1;

    /// <summary>A year. Longer waits end early, which is allowed.</summary>
    private const long SecondsMax = 365L * 24 * 3600;

    /// <summary>Stands in for the futex where there is none.</summary>
    private readonly object? _monitor = Platform.UsesLinuxCalls ? null : new();

    // The futex word. The kernel identifies it by its address, which cannot change while a thread sleeps in the call.
    private int _state;

    /// <summary>Any thread.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref _state, Signalled) == Sleeping)
        {
            Wake();
        }
    }

    /// <summary>Waits for <see cref="Set"/>, however long it takes; one thread only.</summary>
    public void WaitUntilSet()
    {
        while (!Wait(Timeout.InfiniteTimeSpan))
        {
            // A wait may end early.
        }
    }

    /// <summary>Waits for <see cref="Set"/>, at most this long; false if it did not come. One thread only.</summary>
    public bool Wait(TimeSpan timeout)
    {
        if (Interlocked.CompareExchange(ref _state, Sleeping, Idle) == Idle)
        {
            double seconds = timeout == Timeout.InfiniteTimeSpan ? SecondsMax : timeout.TotalSeconds;
            Sleep(Math.Min(seconds, SecondsMax));
        }

        return Interlocked.Exchange(ref _state, Idle) == Signalled;
    }

    private void Wake()
    {
        if (_monitor is null)
        {
            LinuxCalls.WakeOne(ref _state);
            return;
        }

        lock (_monitor)
        {
            Monitor.Pulse(_monitor);
        }
    }

    private void Sleep(double seconds)
    {
        if (_monitor is null)
        {
            LinuxCalls.WaitWhile(ref _state, Sleeping, seconds);
            return;
        }

        lock (_monitor)
        {
            if (Volatile.Read(ref _state) == Sleeping)
            {
                Monitor.Wait(_monitor, (int)Math.Clamp(Math.Ceiling(seconds * 1000), 0, int.MaxValue));
            }
        }
    }
}
