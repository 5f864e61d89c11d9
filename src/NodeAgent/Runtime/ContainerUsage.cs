namespace Keelson.NodeAgent.Runtime;

/// <summary>What a container takes of the node: CRI's ContainerStats.</summary>
/// <param name="Name">The name in the pod's spec.</param>
/// <param name="Memory">In bytes, without what the kernel can take back at once.</param>
/// <param name="Disk">In bytes: what it wrote outside of volumes.</param>
public sealed record ContainerUsage(string PodUid, string Name, long Memory, long Disk)
{
    /// <summary>The attempt that was measured.</summary>
    public string Id { get; init; } = "";

    /// <summary>The inodes of the files that the container wrote outside of volumes.</summary>
    public long Inodes { get; init; }

    /// <summary>The processor time used since the container started.</summary>
    public TimeSpan CpuTime { get; init; }

    /// <summary>In bytes, with caches.</summary>
    public long MemoryWithCaches { get; init; }

    /// <summary>In bytes: anonymous memory.</summary>
    public long ResidentMemory { get; init; }

    /// <summary>In bytes.</summary>
    public long Swap { get; init; }

    /// <summary>In bytes: how much more the container may swap.</summary>
    public long SwapAvailable { get; init; }
}
