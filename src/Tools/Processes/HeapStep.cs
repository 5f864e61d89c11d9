namespace Keelson.Tools.Processes;

/// <summary>A garbage collection that the runtime would not begin yet.</summary>
internal enum HeapStep
{
    None,

    /// <summary>Only the young generations, which is quick.</summary>
    Young,

    /// <summary>All generations, while the other threads go on. The heap reuses what is freed.</summary>
    Background,

    /// <summary>Stops all threads, compacts the heap and returns its free memory to the system.</summary>
    Compacting,
}
