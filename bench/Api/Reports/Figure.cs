using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Api.Reports;

/// <summary>A measured value and its goal.</summary>
/// <param name="Case">Name of the case.</param>
/// <param name="Value">Lower is better.</param>
/// <param name="Unit">"us", "MB".</param>
internal sealed record Figure(string Case, string Name, double Value, string Unit)
{
    private const double NanosecondsPerMillisecond = 1e6;

    /// <summary>Null for values that only explain others.</summary>
    public double? Goal { get; init; }

    /// <summary>The same figure of a server that was restarted after its loading; null without a control.</summary>
    public double? Control { get; init; }

    /// <summary>Likewise for the program whose figure is the goal.</summary>
    public double? GoalControl { get; init; }

    /// <summary>The lowest value of several rounds; null if there was only one.</summary>
    public double? Lowest { get; init; }

    public double? P50Milliseconds { get; private init; }

    public double? P99Milliseconds { get; private init; }

    /// <summary>Null without a goal.</summary>
    public bool? IsMet => Goal is { } goal ? Value <= goal : null;

    /// <summary>Adds the clients' latencies.</summary>
    public Figure With(Histogram latencies) => this with
    {
        P50Milliseconds = latencies.Percentile(50) / NanosecondsPerMillisecond,
        P99Milliseconds = latencies.Percentile(99) / NanosecondsPerMillisecond,
    };
}
