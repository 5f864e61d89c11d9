namespace Keelson.Rpc.Reservations;

/// <summary>
/// A part of <see cref="RequestMemory"/>, whose lock guards it. While there is room, an upload may take any time. When
/// a request does not fit, slow uploads are evicted for it.
/// </summary>
internal sealed class RequestPool(long capacity, TimeProvider time)
{
    /// <summary>How long an upload may take while other requests need its memory.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The same for the oldest uploads, which fill half of the pool. Otherwise clients on slow connections would evict
    /// each other, and none would finish.
    /// </summary>
    private static readonly TimeSpan PatienceWithOldest = TimeSpan.FromSeconds(60);

    /// <summary>A flood of refusals must not search all uploads for each.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The requests that have not arrived completely, the oldest first.</summary>
    private readonly LinkedList<(RequestShare Share, long Since)> _uploads = new();

    private long? _searchedAt;

    public long UsedBytes { get; set; }

    /// <summary>A request that is larger than the pool fits while it is alone.</summary>
    /// <param name="held">How much of the pool the request has already.</param>
    public bool Fits(long bytes, long held) => UsedBytes == held || UsedBytes - held + bytes <= capacity;

    public LinkedListNode<(RequestShare Share, long Since)> AddUpload(RequestShare share) =>
        _uploads.AddLast((share, time.GetTimestamp()));

    /// <param name="asking">The request that needs room, which is not evicted.</param>
    public void EvictSlowUploads(RequestShare asking)
    {
        long now = time.GetTimestamp();
        if (_searchedAt is { } last && time.GetElapsedTime(last, now) < SearchInterval)
        {
            return;
        }

        _searchedAt = now;
        long olderBytes = 0;
        foreach ((RequestShare share, long since) in _uploads.ToArray())
        {
            bool isOldest = olderBytes + share.Bytes <= capacity / 2;
            if (share != asking && time.GetElapsedTime(since, now) >= (isOldest ? PatienceWithOldest : Patience))
            {
                share.Evict();
            }

            olderBytes += share.Bytes;
        }
    }
}
