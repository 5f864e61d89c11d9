namespace Keelson.Rpc.Reservations;

/// <summary>
/// The memory for requests that are arriving or running. A request that does not fit is refused before it is read.
/// </summary>
/// <remarks>
/// Nothing waits for this memory. On HTTP/2 a waiting body would hold up the other calls of its connection, and bodies
/// that are half read would wait for each other. Lease renewals and health checks are too small to be counted, and
/// small requests have a pool of their own, so large uploads keep neither of them out.
/// </remarks>
internal sealed class RequestMemory(long capacity, TimeProvider time)
{
    /// <summary>A request up to this size is part of the cost of its call, and is never refused.</summary>
    public const int FreeBytesMax = 4 << 10;

    /// <summary>A request that takes up to this much memory is small.</summary>
    public const int SmallBytesMax = 128 << 10;

    /// <summary>Requests may use this fraction of the memory of the process, which its cgroup may limit.</summary>
    private const int MemoryDivisor = 8;

    private const long BytesMin = 16 << 20;

    /// <summary>Small requests have this fraction. Connections' large read buffers have as much again.</summary>
    private const int SmallDivisor = 4;

    private readonly RequestPool _small = new(capacity / SmallDivisor, time);
    private readonly RequestPool _large = new(capacity - (capacity / SmallDivisor), time);
    private long _readBufferBytes;

    /// <summary>All servers of a process share it.</summary>
    public static RequestMemory OfThisProcess { get; } = new(
        Math.Max(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / MemoryDivisor, BytesMin), TimeProvider.System);

    /// <summary>Guards the pools and their shares. No other lock is taken while it is held.</summary>
    public Lock Lock { get; } = new();

    public long Capacity => capacity;

    public long UsedBytes => _small.UsedBytes + _large.UsedBytes;

    /// <summary>Small requests also use the room that large ones leave free.</summary>
    public RequestPool PoolOf(long bytes) =>
        bytes <= SmallBytesMax && (_small.Fits(bytes, held: 0) || !_large.Fits(bytes, held: 0)) ? _small : _large;

    /// <summary>Whether a connection may keep a large buffer, which only saves system calls.</summary>
    public bool TryTakeReadBuffer(int bytes)
    {
        if (Interlocked.Add(ref _readBufferBytes, bytes) <= capacity / SmallDivisor)
        {
            return true;
        }

        GiveBackReadBuffer(bytes);
        return false;
    }

    public void GiveBackReadBuffer(int bytes) => Interlocked.Add(ref _readBufferBytes, -bytes);
}
