namespace Keelson.Cli;

/// <summary>
/// Limits the runtime's share of a container's memory. By default it takes three quarters for its heap, which in a
/// small container leaves too little for the store's own memory.
/// </summary>
internal static class RuntimeMemory
{
    /// <summary>Larger containers have enough memory for both.</summary>
    private const long SmallBytes = 1L << 30;

    /// <summary>Must be called before anything reads the available memory.</summary>
    public static void LimitHeap()
    {
        long heap = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        if (heap < SmallBytes)
        {
            AppContext.SetData("GCHeapHardLimit", (ulong)(heap / 3 * 2));
            GC.RefreshMemoryLimit();
        }
    }
}
