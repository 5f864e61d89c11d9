using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Load.Driving;

/// <summary>How long to warm up and to measure.</summary>
internal sealed record SessionOptions
{
    public required Shape Shape { get; init; }

    public ClientKind Client { get; init; }

    /// <summary>Calls per second; 0 saturates.</summary>
    public double Rate { get; init; }

    /// <summary>Whether the load goes on for a second after the window, in which system calls are counted.</summary>
    public bool CountsSystemCalls { get; init; }

    public double Seconds { get; init; } = 5;

    /// <summary>Whether the window ends on time, even if the CPU time is not yet precise to a percent.</summary>
    public bool IsPunctual { get; init; }

    /// <summary>Warming up ends after so many seconds, or after <see cref="WarmUpOperations"/>.</summary>
    public double WarmUpSeconds { get; init; } = 5;

    /// <summary>The JIT has fully optimized a .NET server after about this many calls.</summary>
    public long WarmUpOperations { get; init; } = 200_000;
}
