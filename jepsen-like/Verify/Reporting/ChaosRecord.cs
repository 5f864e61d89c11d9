using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Reporting;

/// <summary>What one server did under faults. Times are seconds since its clients began.</summary>
internal sealed record ChaosRecord(string Server, double Seconds)
{
    /// <summary>One anomaly often causes many more.</summary>
    public const int PerGuaranteeMax = 3;

    public required IReadOnlyList<GuaranteeResult> Guarantees { get; init; }

    public required IReadOnlyList<Anomaly> Violations { get; init; }

    public required IReadOnlyList<FaultRecord> Faults { get; init; }

    public required IReadOnlyList<LeaderSample> Leaders { get; init; }

    public required IReadOnlyList<MemberRecord> Members { get; init; }

    public static ChaosRecord Of(
        string server, Findings findings, IReadOnlyList<FaultRecord> faults, IReadOnlyList<LeaderSample> leaders)
    {
        var totals = new ChaosTotals();
        totals.Add(findings, faults);
        return totals.ToRecord(server, leaders);
    }
}

internal sealed record FaultRecord(string Kind, string Aim, IReadOnlyList<string> Members, double From)
{
    /// <summary>When it was undone; null if the run ended first.</summary>
    public double? To { get; set; }

    /// <summary>When its aftermath was over.</summary>
    public double? Until { get; set; }

    public string Remark { get; set; } = "";

    /// <summary>The longest time in which no member acknowledged a write.</summary>
    public double Pause { get; init; }

    /// <summary>The same for a client that knows only one of the members that were not hit.</summary>
    public double? PauseOfOthers { get; init; }
}

/// <param name="Errors">The most frequent reasons for calls without an answer.</param>
/// <param name="Buckets">The calls that were under way in each part of the run.</param>
internal sealed record MemberRecord(
    string Name, Latencies All, IReadOnlyList<string> Errors, IReadOnlyList<Latencies> Buckets);

internal sealed record Latencies(long Calls, long Unanswered, double MedianMillis, double P99Millis, double MaxMillis);
