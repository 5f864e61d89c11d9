using Keelson.Client;

namespace Keelson.NodeAgent.Clocks;

/// <summary>
/// Wakes one waiting task. Signals that arrive while it is busy are coalesced; none is lost if the state is changed
/// before <see cref="Set"/> and read after <see cref="WaitAsync"/>.
/// </summary>
internal sealed class WakeSignal(TimeProvider time, SteadyClock clock)
{
    private Waiter<bool> _next = new();

    public void Set() => Volatile.Read(ref _next).TrySetResult(true);

    /// <summary>Returns when the signal is set, at the given time, or after a long while.</summary>
    public async Task WaitAsync(DateTimeOffset? until, CancellationToken cancellation)
    {
        Waiter<bool> current = Volatile.Read(ref _next);
        TimeSpan delay = until is { } at ? TimerDelays.Limit(at - clock.Now) : Timeout.InfiniteTimeSpan;
        if (until is not null && delay < TimeSpan.Zero)
        {
            delay = TimeSpan.Zero;
        }

        await current.WaitAsync(otherwise: false, delay, time, cancellation);
        Volatile.Write(ref _next, new Waiter<bool>());
    }
}
