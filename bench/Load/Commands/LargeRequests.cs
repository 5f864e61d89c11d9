using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>
/// How long other writes are blocked by one request that reads or deletes very many keys, of a range or of a lease.
/// </summary>
internal static class LargeRequests
{
    private const long Lease = 0x4b65656c;
    private const int TimeToLiveSeconds = 3_600;

    // With a million keys, etcd gives up on the request on a slow machine.
    private static readonly LargeRequest Deletion = new("deletion", "one request deletes", 500_000)
    {
        Make = static keys => new(RpcMethod.DeleteRange, EtcdRequest.Interval(keys.Prefix, keys.PrefixEnd)),
        // Of DeleteRangeResponse.
        Count = static reply => EtcdReply.Number(reply, 2),
    };

    // With a million keys on the lease, etcd gives up on the request.
    private static readonly LargeRequest LeaseEnd = new("lease-end", "a lease ends with half of", 600_000)
    {
        Lease = Lease,
        Make = static _ => new(RpcMethod.LeaseRevoke, EtcdRequest.Number(Lease)),
    };

    private static readonly LargeRequest Transaction = new(
        "long-transaction", "one transaction lists and deletes", 300_000)
    {
        Make = static keys => new(RpcMethod.Txn, EtcdRequest.ListAndDelete(keys.Prefix, keys.PrefixEnd)),
        Count = static reply => EtcdReply.DeletedInside(reply),
    };

    private static readonly LargeRequest LongComparison = new(
        "long-comparison", "one transaction compares the values of", 1_000_000)
    {
        Make = static keys => new(RpcMethod.Txn, EtcdRequest.CompareAndPut(keys.Prefix, keys.PrefixEnd)),
        Count = static reply => EtcdReply.TryTxn(reply, out EtcdReply txn) && txn.Succeeded ? int.MaxValue : 0,
    };

    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);

    // Longer than any of the servers needs for it.
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(15);

    public static void Delete(Values values) => Run(values, Deletion);

    public static void EndLease(Values values) => Run(values, LeaseEnd);

    public static void ListAndDelete(Values values) => Run(values, Transaction);

    public static void Compare(Values values) => Run(values, LongComparison);

    private static void Run(Values values, LargeRequest request)
    {
        string name = request.Name;
        WorkloadPlan plan = values.Plan("put") with { Keys = values.Keys > 0 ? values.Keys : request.Keys };
        List<Facts> facts = [];
        for (int round = 1; round <= values.Rounds; round++)
        {
            foreach (ServerKind kind in values.Kinds)
            {
                Screen.Progress($"{name}, round {round} of {values.Rounds}: {kind.Name} gets {plan.Keys:N0} keys");
                facts.Add(Measure(values, plan, kind, request));
                Screen.Progress($"  {kind.Name}: slowest put {Screen.Number(facts[^1].SlowestMillis)} ms");
            }
        }

        List<double> medians = values.Kinds.Select(kind => SlowestOf(kind, facts)).ToList();
        values.Results.Show(
            $"the slowest put at 500/s while {request.Does} {plan.Keys:N0} keys (medians)",
            ["server", "ms"], values.Kinds.Zip(medians, (kind, ms) => new[] { kind.Name, Screen.Number(ms) }));
        values.Results.Add(name, facts);
    }

    private static Facts Measure(Values values, WorkloadPlan plan, ServerKind kind, LargeRequest request)
    {
        using var cluster = ClusterProcess.StartFresh(kind, values.DataRoot, members: 1);
        ServerProcess server = cluster.Members[0];
        KeySpace keys = plan.MakeKeys();
        Session.Call(server.Target, RpcMethod.LeaseGrant, EtcdRequest.Number(TimeToLiveSeconds, Lease));
        Session.Prepare(server.Target, plan, request.Lease);
        cluster.EndLoading(measuresReads: false);
        Session.Verify(server.Target, keys);
        using WriteProbe probe = new([server.Target.EndPoint]);
        probe.Observe(Quiet);
        SingleCall call = request.Make(keys);
        using Driver driver = new(new() { Target = server.Target, Shape = new Shape(1, 1), Calls = 1 }, call);
        driver.Start();
        (_, TimeSpan slowest) = probe.Observe(Window);
        driver.Join();
        long done = request.Count?.Invoke(call.Reply) ?? plan.Keys;
        if (done < plan.Keys || call.Reply.Length == 0)
        {
            throw new IOException($"{kind.Name} did it for {done:N0} of {plan.Keys:N0} keys");
        }

        return new Facts(kind.Name, slowest.TotalMilliseconds);
    }

    private static double SlowestOf(ServerKind kind, List<Facts> facts) =>
        Comparison.Median(facts.FindAll(item => item.Server == kind.Name).Select(item => item.SlowestMillis));

    private sealed record Facts(string Server, double SlowestMillis);

    /// <param name="Does">What happens to the keys.</param>
    /// <param name="Keys">How many, unless the command says otherwise.</param>
    private sealed record LargeRequest(string Name, string Does, int Keys)
    {
        /// <summary>The lease of all keys; 0 for none.</summary>
        public long Lease { get; init; }

        public required Func<KeySpace, SingleCall> Make { get; init; }

        /// <summary>Reads the number of keys from the reply; null if the reply has none.</summary>
        public Func<ReadOnlySpan<byte>, long>? Count { get; init; }
    }
}
