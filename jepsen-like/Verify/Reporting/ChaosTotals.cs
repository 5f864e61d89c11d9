using Keelson.Bench.Load.Driving;
using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Reporting;

/// <summary>Sums up the stretches of a run for the report, in a space that does not grow with the calls.</summary>
internal sealed class ChaosTotals
{
    private const int BucketsMax = 120;
    private const int ErrorsMax = 1000;

    private readonly List<FaultRecord> _faults = [];
    private readonly SortedDictionary<string, MemberTotals> _members = new(StringComparer.Ordinal);

    /// <summary>The seconds that all buckets cover. They double whenever the run outgrows them.</summary>
    private double _span;
    private double _end = 1;

    public Findings Findings { get; } = new();

    public bool IsEmpty => _span == 0;

    /// <param name="faults">Those of the whole run so far.</param>
    public void Add(Findings stretch, IReadOnlyList<FaultRecord> faults)
    {
        Findings.Include(stretch, ChaosRecord.PerGuaranteeMax);
        _end = stretch.Calls.Select(static call => call.Ended.TotalSeconds).Append(_end).Max();
        for (_span = IsEmpty ? _end : _span; _span < _end; _span *= 2)
        {
            _members.Values.ToList().ForEach(static member => member.MergeNeighbours());
        }

        foreach (CallSpan call in stretch.Calls)
        {
            MemberTotals member = _members.GetValueOrDefault(call.Member) ?? (_members[call.Member] = new());
            member.Add(call, BucketOf(call.Began.TotalSeconds), BucketOf(call.Ended.TotalSeconds));
        }

        CallSpan[] writes = [.. stretch.Calls.Where(static call => call.HasWritten).OrderBy(static call => call.Ended)];
        foreach (FaultRecord fault in faults.Skip(_faults.Count))
        {
            double limit = faults.FirstOrDefault(next => next.From >= fault.Until)?.From ?? _end;
            _faults.Add(fault with
            {
                Pause = LongestPause(writes, fault, limit),
                PauseOfOthers = _members.Keys.Except(fault.Members)
                    .Max(other => (double?)LongestPause(writes.Where(call => call.Member == other), fault, limit)),
            });
        }
    }

    public ChaosRecord ToRecord(string server, IReadOnlyList<LeaderSample> leaders)
    {
        int buckets = BucketOf(_end) + 1;
        return new ChaosRecord(server, _span * buckets / BucketsMax)
        {
            Guarantees = [.. Findings.Results],
            Violations = [.. Findings.Anomalies.OrderBy(static each => each.Guarantee)],
            Faults = _faults,
            Leaders = leaders,
            Members = [.. _members.Select(member => member.Value.ToRecord(member.Key, buckets))],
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

    private int BucketOf(double seconds) => Math.Min((int)(seconds / _span * BucketsMax), BucketsMax - 1);

    private sealed class MemberTotals
    {
        private readonly CallTotals _all = new();
        private readonly Dictionary<string, long> _errors = [];
        private CallTotals[] _buckets = [.. NewBuckets(BucketsMax)];

        /// <summary>A call counts in every bucket that it spans, because none starts while all clients wait.</summary>
        public void Add(CallSpan call, int first, int last)
        {
            _all.Add(call);
            Array.ForEach(_buckets[first..(last + 1)], bucket => bucket.Add(call));
            if (call.Error.Length > 0)
            {
                string error = _errors.Count < ErrorsMax || _errors.ContainsKey(call.Error) ? call.Error : "others";
                _errors[error] = _errors.GetValueOrDefault(error) + 1;
            }
        }

        public void MergeNeighbours() => _buckets =
            [.. _buckets.Chunk(2).Select(static pair => pair[0].Absorb(pair[1])), .. NewBuckets(BucketsMax / 2)];

        public MemberRecord ToRecord(string name, int buckets) => new(
            name,
            _all.ToRecord(),
            [
                .. _errors.OrderByDescending(static pair => pair.Value).Take(4)
                    .Select(static pair => $"{pair.Key} ({pair.Value:N0})"),
            ],
            [.. _buckets.Take(buckets).Select(static bucket => bucket.ToRecord())]);

        private static IEnumerable<CallTotals> NewBuckets(int count) =>
            Enumerable.Range(0, count).Select(static _ => new CallTotals());
    }

    private sealed class CallTotals
    {
        private readonly Histogram _answered = new();
        private long _calls;

        public void Add(CallSpan call)
        {
            _calls++;
            if (call.Error.Length == 0)
            {
                _answered.Record((long)(call.Ended - call.Began).TotalNanoseconds);
            }
        }

        public CallTotals Absorb(CallTotals other)
        {
            _calls += other._calls;
            _answered.Add(other._answered);
            return this;
        }

        public Latencies ToRecord() => new(_calls, _calls - _answered.Count, MillisAt(50), MillisAt(99), MillisAt(100));

        private double MillisAt(int percent) => _answered.Count == 0 ? double.NaN : _answered.Percentile(percent) / 1e6;
    }
}
