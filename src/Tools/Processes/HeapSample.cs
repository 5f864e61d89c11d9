namespace Keelson.Tools.Processes;

/// <summary>What <see cref="HeapPolicy"/> knows of the process.</summary>
/// <param name="Allocated">Bytes since the start.</param>
/// <param name="Computed">CPU time since the start.</param>
/// <param name="Live">Bytes that survived the last collection of all generations.</param>
/// <param name="Used">Bytes in use after the last collection of any kind, with the garbage that it left.</param>
/// <param name="Committed">Bytes that the heap had from the system at that time.</param>
internal sealed record HeapSample(long Allocated, TimeSpan Computed, long Live, long Used, long Committed)
{
    public static HeapSample Take()
    {
        GCMemoryInfo last = GC.GetGCMemoryInfo();
        GCMemoryInfo background = GC.GetGCMemoryInfo(GCKind.Background);
        GCMemoryInfo blocking = GC.GetGCMemoryInfo(GCKind.FullBlocking);
        return new HeapSample(
            GC.GetTotalAllocatedBytes(),
            Environment.CpuUsage.TotalTime,
            UsedAfter(background.Index > blocking.Index ? background : blocking),
            UsedAfter(last),
            last.TotalCommittedBytes);
    }

    /// <summary>Only <see cref="Used"/>.</summary>
    public static long ReadUsed() => UsedAfter(GC.GetGCMemoryInfo());

    private static long UsedAfter(GCMemoryInfo collection) => collection.HeapSizeBytes - collection.FragmentedBytes;
}
