using Keelson.Rpc.Metrics;


namespace Keelson.StoreServer.Serving;

/// <summary>
/// Divides the process's file descriptors, so that connections never take those that the log and checkpoints need. As
/// in etcd, 150 are reserved for files and the rest are for connections (etcd 3.5, embed/etcd.go,
/// reservedInternalFDNum). Also reserved are those the runtime has open, and those for history segments, which etcd
/// does not have.
/// </summary>
/// <param name="Limit">Open files that the process may have; zero when there is no limit.</param>
internal readonly record struct DescriptorBudget(long Limit)
{
    /// <summary>
    /// Log, tree, checkpoints, backups, and what the runtime (.NET 10.0) needs: one for each assembly that it loads
    /// later and two for each thread that it starts, without which it ends the process as out of memory.
    /// </summary>
    public const int ReservedCount = 150;

    /// <summary>
    /// Connections for each HTTP-only server, so that scrapes and probes get through when clients do not.
    /// </summary>
    public const int HttpConnectionsMax = 64;

    private const int ClientConnectionsMin = 32;
    private const int HistoryFilesLimit = 512;
    private const int HistoryFilesMin = 32;
    private const int LimitPerHistoryFile = 8;

    /// <summary>History segments that may be open for reading.</summary>
    public int HistoryFilesMax => Limit == 0
        ? HistoryFilesLimit
        : (int)Math.Clamp(Limit / LimitPerHistoryFile, HistoryFilesMin, HistoryFilesLimit);

    public static DescriptorBudget OfThisProcess() =>
        new(ProcessFiles.AreKnown ? ProcessFiles.ReadLimit() : 0);

    /// <summary>The maximum number of client connections.</summary>
    /// <param name="open">The number of files that are open before any client connects.</param>
    /// <param name="httpServers">The number of HTTP-only servers.</param>
    /// <exception cref="IOException">The limit leaves too few for clients.</exception>
    public int ClientConnectionsMax(long open, int httpServers)
    {
        if (Limit == 0)
        {
            return int.MaxValue;
        }

        long taken = open + ReservedCount + HistoryFilesMax + ((long)HttpConnectionsMax * httpServers);
        if (Limit - taken < ClientConnectionsMin)
        {
            throw new IOException(
                $"file descriptor limit of the process is too low: {Limit}, of which {taken} are not for clients; "
                + $"set it to {Needed(taken - HistoryFilesMax)} or more (ulimit -n, LimitNOFILE=)");
        }

        return (int)Math.Min(Limit - taken, int.MaxValue);
    }

    /// <summary>
    /// The lowest sufficient limit. It is searched for, because the history's share grows with the limit.
    /// </summary>
    private static long Needed(long takenBesidesHistory)
    {
        long shared = takenBesidesHistory + ClientConnectionsMin;
        long needed = shared + HistoryFilesMin;
        while (needed - new DescriptorBudget(needed).HistoryFilesMax < shared)
        {
            needed++;
        }

        return needed;
    }
}
