using Keelson.Bench.Load.Reports;
using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Reporting;

/// <summary>What one server did under faults. Times are seconds since its clients began.</summary>
internal sealed record ChaosRecord(string Server, double Seconds)
{
    public const int Buckets = 120;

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
        double end = findings.Calls.Select(static call => call.Ended.TotalSeconds).Append(1).Max();
        CallSpan[] writes =
            [.. findings.Calls.Where(static call => call.HasWritten).OrderBy(static call => call.Ended)];
        var members = findings.Calls.GroupBy(static call => call.Member)
            .OrderBy(static calls => calls.Key, StringComparer.Ordinal).ToArray();
        double LimitOf(FaultRecord fault) => faults.FirstOrDefault(next => next.From >= fault.Until)?.From ?? end;
        return new ChaosRecord(server, end)
        {
            Guarantees = [.. findings.Results],
            Violations =
            [
                .. findings.Anomalies.GroupBy(static each => each.Guarantee).OrderBy(static kind => kind.Key)
                    .SelectMany(static kind => kind.Take(PerGuaranteeMax)),
            ],
            Faults =
            [
                .. faults.Select(fault => fault with
                {
                    Pause = LongestPause(writes, fault, LimitOf(fault)),
                    PauseOfOthers = members.Where(each => !fault.Members.Contains(each.Key)).Max(each =>
                        (double?)LongestPause(writes.Where(call => call.Member == each.Key), fault, LimitOf(fault))),
                }),
            ],
            Leaders = leaders,
            Members = [.. members.Select(calls => MemberRecord.Of(calls.Key, [.. calls], end / Buckets))],
        };
    }

    /// <summary>A pause that begins during a fault counts to its end, but not into the next fault.</summary>
    private static double LongestPause(IEnumerable<CallSpan> writes, FaultRecord fault, double end)
    {
        (double last, double longest) = (fault.From, 0);
        foreach (double next in writes.Select(static call => call.Ended.TotalSeconds).Append(end)
            .SkipWhile(time => time < fault.From).TakeWhile(_ => last < (fault.Until ?? end)))
        {
            double limit = last > fault.To ? fault.Until ?? end : end;
            (last, longest) = (next, Math.Max(longest, Math.Min(next, limit) - last));
        }

        return longest;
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
    string Name, Latencies All, IReadOnlyList<string> Errors, IReadOnlyList<Latencies> Buckets)
{
    public static MemberRecord Of(string name, CallSpan[] calls, double step)
    {
        // A call counts in every bucket that it spans, because no call starts while all clients are waiting.
        ILookup<int, CallSpan> buckets = (
            from call in calls
            let first = (int)(call.Began.TotalSeconds / step)
            from index in Enumerable.Range(first, (int)(call.Ended.TotalSeconds / step) - first + 1)
            select (index, call)).ToLookup(static each => each.index, static each => each.call);
        IEnumerable<string> errors = calls.Where(static call => call.Error.Length > 0)
            .CountBy(static call => call.Error)
            .OrderByDescending(static pair => pair.Value).Take(4)
            .Select(static pair => $"{pair.Key} ({pair.Value:N0})");
        return new MemberRecord(
            name,
            Latencies.Of(calls),
            [.. errors],
            [.. Enumerable.Range(0, ChaosRecord.Buckets).Select(index => Latencies.Of([.. buckets[index]]))]);
    }
}

internal sealed record Latencies(int Calls, int Unanswered, double MedianMillis, double P99Millis, double MaxMillis)
{
    public static Latencies Of(CallSpan[] calls)
    {
        double[] times =
        [
            .. calls.Where(static call => call.Error.Length == 0)
                .Select(static call => (call.Ended - call.Began).TotalMilliseconds),
        ];
        double At(double percent) => times.Length == 0 ? double.NaN : Comparison.Percentile(times, percent);
        return new Latencies(calls.Length, calls.Length - times.Length, At(50), At(99), At(100));
    }
}
