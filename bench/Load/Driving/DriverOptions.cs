using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Load.Driving;

/// <summary>Where and how to drive.</summary>
internal sealed record DriverOptions
{
    public required Target Target { get; init; }

    public required Shape Shape { get; init; }

    public ClientKind Client { get; init; }

    /// <summary>Calls per second over all connections; 0 saturates.</summary>
    public double Rate { get; init; }

    /// <summary>Ends after this many calls; 0 runs until stopped.</summary>
    public long Calls { get; init; }

    /// <summary>This many calls may fail; one more ends the run.</summary>
    public int FailedCallsMax { get; init; }

    /// <summary>How long calls in flight may take after the last one has begun.</summary>
    public TimeSpan DrainTime { get; init; } = TimeSpan.FromSeconds(30);
}
