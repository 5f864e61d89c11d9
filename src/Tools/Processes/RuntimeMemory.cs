namespace Keelson.Tools.Processes;

/// <summary>
/// Limits the heaps in a small container. By default the runtime takes three quarters of the memory and the C library
/// keeps free memory for each thread, which leaves too little for the store.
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
            CAllocator.ShareArenas();
        }
    }
}
