namespace Keelson.Bench.Load.Driving;

/// <summary>
/// Limits what a run adds to somebody's store. Old revisions stay until a compaction, and a store that reaches its
/// quota refuses the writes of all its users.
/// </summary>
/// <param name="stopping">Ends the budget early.</param>
internal sealed class WriteBudget(int mebibytes, CancellationToken stopping)
{
    /// <summary>A revision takes room besides its key and value.</summary>
    private const int OverheadBytes = 64;

    private long _spent;

    public long Bytes => (long)mebibytes << 20;

    public bool IsOver => Volatile.Read(ref _spent) > Bytes || stopping.IsCancellationRequested;

    public void Spend(int bytes) => Interlocked.Add(ref _spent, bytes + OverheadBytes);

    public void ThrowIfOver()
    {
        stopping.ThrowIfCancellationRequested();
        if (IsOver)
        {
            throw new IOException(
                $"the run has written its {mebibytes} MiB: shorten it, or raise --write-mib if the store has room");
        }
    }
}
