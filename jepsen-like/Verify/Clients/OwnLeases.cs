using System.Collections.Concurrent;

namespace Keelson.Chaos.Clients;

/// <summary>Chooses the run's lease IDs, so that it knows its leases even if a grant gets no response.</summary>
internal sealed class OwnLeases
{
    private readonly ConcurrentDictionary<long, bool> _open = [];
    private long _next = Random.Shared.NextInt64(1L << 61, 1L << 62);

    /// <summary>Those that may still exist.</summary>
    public ICollection<long> Open => _open.Keys;

    /// <summary>Returns the first of some consecutive IDs.</summary>
    public long Take(int count = 1)
    {
        long first = Interlocked.Add(ref _next, count) - count;
        for (int index = 0; index < count; index++)
        {
            _open[first + index] = true;
        }

        return first;
    }

    /// <summary>Adds a lease whose ID the server has chosen; false if that ID is none, or is in use.</summary>
    public bool TryAdd(long lease) => lease != 0 && _open.TryAdd(lease, true);

    public void Forget(long lease) => _open.TryRemove(lease, out _);
}
