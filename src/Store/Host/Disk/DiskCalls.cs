using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>The calls to a disk that have not returned. Any thread; it takes no lock and allocates nothing.</summary>
internal sealed class DiskCalls(IClock clock)
{
    /// <summary>Further calls are not tracked. They are younger than these, so they do not matter.</summary>
    private const int CallsMax = 32;

    private const long Free = long.MaxValue;

    private readonly long[] _starts = [.. Enumerable.Repeat(Free, CallsMax)];

    /// <summary>How long the oldest call has waited; zero without one.</summary>
    public TimeSpan LongestWait => TimeSpan.FromMilliseconds(Math.Max(0, clock.MonotonicMilliseconds - _starts.Min()));

    /// <summary>Dispose of the result when the call returns.</summary>
    public Call Begin()
    {
        long now = clock.MonotonicMilliseconds;
        for (int slot = 0; slot < CallsMax; slot++)
        {
            if (Interlocked.CompareExchange(ref _starts[slot], now, Free) == Free)
            {
                return new Call(_starts.AsSpan(slot, 1));
            }
        }

        return default;
    }

    internal readonly ref struct Call(Span<long> slot)
    {
        private readonly Span<long> _slot = slot;

        public void Dispose() => _slot.Fill(Free);
    }
}
