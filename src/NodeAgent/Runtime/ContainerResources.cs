using System.Collections.Immutable;

namespace Keelson.NodeAgent.Runtime;

/// <summary>Limits of a container's control group: CRI's LinuxContainerResources.</summary>
public sealed record ContainerResources
{
    /// <summary>The CPU weight relative to other containers under contention.</summary>
    public long CpuShares { get; init; }

    /// <summary>Microseconds of processor time in each <see cref="CpuPeriod"/>; 0 for no limit.</summary>
    public long CpuQuota { get; init; }

    /// <summary>In microseconds.</summary>
    public long CpuPeriod { get; init; }

    /// <summary>In bytes; 0 for no limit.</summary>
    public long MemoryLimit { get; init; }

    /// <summary>From -1000 to 1000; the kernel ends processes with high scores first when memory runs out.</summary>
    public int OutOfMemoryScore { get; init; }

    /// <summary>In bytes, for memory and swap together; 0 for no limit.</summary>
    public long MemoryAndSwapLimit { get; init; }

    /// <summary>In bytes, by the size of pages as the kernel writes it: "2MB".</summary>
    public IReadOnlyDictionary<string, long> HugePageLimits { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>Contents of further files of a control group of version 2.</summary>
    public IReadOnlyDictionary<string, string> Unified { get; init; } = ImmutableDictionary<string, string>.Empty;
}
