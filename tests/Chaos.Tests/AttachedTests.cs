using Google.Protobuf;
using Grpc.Core;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Checking;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Targets;
using Keelson.Etcd;
using Keelson.Simulation.Model;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>
/// Goal: each check notices its error, none blames a sound store, and the tool leaves nothing behind. The tests share
/// one store and run at once, so each sees the gaps that the others leave among the revisions.
/// </summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class AttachedTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private ServerProcess _store = null!;

    [OneTimeSetUp]
    public async Task StartStoreAsync()
    {
        _store = ServerProcess.StartFresh(ServerKind.Parse(ChaosRunTests.Server), Path.GetTempPath());

        // The first run is mostly compilation, and makes too few calls.
        await RunAsync(static _ => { }, ["chaos", "--seconds=2", "--profile=kubernetes"]);
    }

    [OneTimeTearDown]
    public void StopStore() => _store.Dispose();

    [TestCase("cached reads", Guarantee.Linearizable, "older than", Category = "Long")]
    [TestCase("cached leased keys", Guarantee.Linearizable, "older than", Category = "Native")]
    [TestCase("cached revoked keys", Guarantee.Leases, "outlived", Category = "Native")]
    [TestCase("wrong values", Guarantee.Linearizable, "not the state", Category = "Native")]
    [TestCase("ignored conditions", Guarantee.Transactions, "wrong branch", Category = "Long")]
    [TestCase("half transactions", Guarantee.Transactions, "in part", Category = "Native")]
    [TestCase("repeated events", Guarantee.WatchOrder, "went back", Category = "Long")]
    [TestCase("reversed events", Guarantee.WatchOrder, "went back", Category = "Native")]
    [TestCase("dropped events", Guarantee.WatchCompleteness, "skipped", Category = "Long")]
    [TestCase("silent watches", Guarantee.WatchCompleteness, "did not deliver", Category = "Native")]
    [TestCase("foreign events", Guarantee.WatchCompleteness, "an event", Category = "Native")]
    [TestCase("early progress", Guarantee.Progress, "overtook", Category = "Long")]
    [TestCase("short leases", Guarantee.Leases, "ended within", Category = "Long")]
    [TestCase("ignored renewals", Guarantee.Leases, "ended within", Category = "Native")]
    [TestCase("endless leases", Guarantee.Leases, "lives after", Category = "Native")]
    [TestCase("greater or equal", Guarantee.Transactions, "wrong branch", Category = "Native")]
    [TestCase("values compared with nothing", Guarantee.Transactions, "wrong branch", Category = "Native")]
    [TestCase("wrong else writes", Guarantee.Linearizable, "not the state", Category = "Native")]
    [TestCase("no else responses", Guarantee.Transactions, "do not fit", Category = "Native")]
    [TestCase("impossible transactions", Guarantee.Transactions, "must fail", Category = "Native")]
    [TestCase("unsorted lists", Guarantee.Linearizable, "not the state", Category = "Native")]
    [TestCase("miscounted deletions", Guarantee.Linearizable, "not the state", Category = "Native")]
    [TestCase("silent lease ends", Guarantee.WatchCompleteness, "leased key", Category = "Native")]
    [TestCase("silent leased keys", Guarantee.WatchCompleteness, "leased key", Category = "Native")]
    [TestCase("hidden locks", Guarantee.Locks, "has no key", Category = "Native")]
    [TestCase("silent locks", Guarantee.WatchCompleteness, "lock's key", Category = "Native")]
    [TestCase("silent single keys", Guarantee.WatchCompleteness, "no progress", Category = "Native")]
    [TestCase("now is the past", Guarantee.WatchCompleteness, "in the past", Category = "Native")]
    [TestCase("ignored filters", Guarantee.WatchCompleteness, "an event", Category = "Native")]
    [TestCase("one ID for all", Guarantee.WatchOrder, "wrong ID", Category = "Native")]
    [TestCase("stray events", Guarantee.WatchOrder, "before its watch", Category = "Native")]
    [TestCase("ignored cancellations", Guarantee.WatchCompleteness, "no progress", Category = "Native")]
    [TestCase("unasked cancellations", Guarantee.WatchCompleteness, "without a request", Category = "Native")]
    [TestCase("false compactions", Guarantee.WatchCompleteness, "which is not", Category = "Native")]
    [TestCase("leases of one length", Guarantee.Leases, "ended within", Category = "Native")]
    [TestCase("half leases", Guarantee.Leases, "together", Category = "Native")]
    [TestCase("clinging leases", Guarantee.Leases, "had left", Category = "Native")]
    [TestCase("leases without keys", Guarantee.Leases, "wrong keys", Category = "Native")]
    [TestCase("time stands still", Guarantee.Leases, "ended within", Category = "Native")]
    [TestCase("refused renewals", Guarantee.Leases, "not renewed", Category = "Native")]
    [TestCase("undead leases", Guarantee.Leases, "after its end", Category = "Native")]
    [TestCase("second grants", Guarantee.Leases, "twice", Category = "Native")]
    [TestCase("a lock for each", Guarantee.Locks, "two clients", Category = "Long")]
    public async Task Error_Planted_ViolatesItsGuarantee_WithFewCalls(string lie, Guarantee broken, string summary)
    {
        ToolRun run = await ToolRun.UntilViolatedAsync(
            () => RunAsync(Lies.All[lie], ["chaos", "--seconds=2", "--recovery-seconds=5", "--seed=1"]));

        run.AssertViolated(broken, summary);
        Assert.That(run.Files, Does.Not.Contain("private"));
    }

    /// <summary>Each has a store of its own, because it compacts, and because some need a quiet one.</summary>
    [TestCase("one filter at most", Guarantee.Linearizable, "not the state")]
    [TestCase("targets need an order", Guarantee.Linearizable, "not the state")]
    [TestCase("collated keys", Guarantee.Linearizable, "not the state")]
    [TestCase("forgotten leases", Guarantee.Linearizable, "not the state")]
    [TestCase("forgotten values", Guarantee.Linearizable, "not the state")]
    [TestCase("equal values are no change", Guarantee.WatchCompleteness, "skipped")]
    [TestCase("no limits in transactions", Guarantee.Linearizable, "not the state")]
    [TestCase("no past in transactions", Guarantee.Linearizable, "not the state")]
    [TestCase("two conditions at most", Guarantee.Transactions, "wrong branch")]
    [TestCase("values less or equal", Guarantee.Transactions, "wrong branch")]
    [TestCase("nested conditions see writes", Guarantee.Transactions, "wrong branch")]
    [TestCase("events in the order of keys", Guarantee.WatchCompleteness, "skipped")]
    [TestCase("now includes the last write", Guarantee.WatchCompleteness, "in the past")]
    [TestCase("short history", Guarantee.WatchCompleteness, "skipped")]
    [TestCase("batches split revisions", Guarantee.WatchCompleteness, "broke off")]
    [TestCase("the compacted revision is refused", Guarantee.Linearizable, "revisions kept")]
    [TestCase("compacted watches skip ahead", Guarantee.WatchCompleteness, "skipped")]
    [TestCase("compactions drop their deletion", Guarantee.WatchCompleteness, "skipped")]
    [TestCase("old leases sweep late", Guarantee.Leases, "had left")]
    [TestCase("waiters lose patience", Guarantee.Locks, "two clients")]
    [TestCase("waiters follow who gives up", Guarantee.Locks, "two clients")]
    [TestCase("no time is left", Guarantee.Leases, "wrong keys or TTL")]
    [TestCase("time in milliseconds", Guarantee.Leases, "wrong keys or TTL")]
    [TestCase("first renewals are refused", Guarantee.Leases, "not renewed")]
    [TestCase("a stream renews one lease", Guarantee.Leases, "not renewed")]
    [TestCase("one chosen ID", Guarantee.Leases, "a new ID")]
    [TestCase("unlocking does nothing", Guarantee.Locks, "after its release")]
    [TestCase("no order in transactions", Guarantee.Linearizable, "not the state")]
    [TestCase("no nested deletions", Guarantee.Linearizable, "not the state")]
    [TestCase("empty values keep the old", Guarantee.WatchCompleteness, "did not happen so")]
    [TestCase("updates leave their lease", Guarantee.Leases, "wrong keys")]
    [TestCase("locks on another lease", Guarantee.Locks, "holder's lease")]
    [TestCase("refused puts are applied", Guarantee.WatchCompleteness, "an event")]
    [TestCase("grants stop", Guarantee.Converges, "did not recover")]
    [Category("Native")]
    public async Task Error_InARareCase_ViolatesItsGuarantee(string lie, Guarantee broken, string summary)
    {
        string[] words = ["chaos", "--seconds=7", "--recovery-seconds=5", "--seed=1", "--compact"];

        ToolRun run = await ToolRun.UntilViolatedAsync(async () =>
        {
            using var store = ServerProcess.StartFresh(ServerKind.Parse(ChaosRunTests.Server), Path.GetTempPath());
            await using var proxy = new LyingProxy(store.Client);
            RareLies.All[lie](proxy);
            return await ToolRun.OfAsync([.. words, "--endpoints", await proxy.StartAsync()]);
        });

        Anomaly[] found = [.. run.Report!.Chaos.Single().Violations.Where(each => each.Guarantee == broken)];
        Assert.That(found.Select(static each => each.Summary), Has.Some.Contains(summary));
    }

    [TestCase("etcd", "transaction")]
    [TestCase("etcd", "deletion")]
    [TestCase("kubernetes", "deletion")]
    [Category("Native")]
    public async Task Calls_ThatHangAtTheEnd_ViolateRecovery(string profile, string kind)
    {
        ToolRun run = await RunAsync(Hang, ["chaos", "--seconds=2", "--recovery-seconds=4", $"--profile={profile}"]);

        Anomaly found = run.Report!.Chaos.Single().Violations.Single(each => each.Guarantee == Guarantee.Converges);
        Assert.That(found.Evidence, Has.Some.Contains($"serves a {kind}"));
        Assert.That(run.Code, Is.EqualTo(1));

        // Only the last calls of these kinds name a probe, so the store has served the same kinds before.
        void Hang(LyingProxy proxy)
        {
            proxy.Hang<DeleteRangeRequest>(each => kind == "deletion" && IsProbe(each.Key));
            proxy.Hang<TxnRequest>(txn => txn.Compare is [var only] && IsProbe(only.Key)
                && (kind == "transaction" || txn.Success is [{ RequestDeleteRange: not null }]));
        }

        static bool IsProbe(ByteString key) => key.Span.IndexOf("/probe"u8) > 0;
    }

    [TestCase(false)]
    [TestCase(true)]
    [Category("Native")]
    public async Task Lease_ThatEndsVeryLate_IsAViolation_UnlessAFaultExcusesIt(bool hasFault)
    {
        string[] fault = hasFault ? ["--inject", "any", "true", "true", "--fault-seconds=11"] : ["--seconds=2"];
        Task<ToolRun> StartAsync() => RunAsync(Prolong, ["chaos", "--seed=1", "--clients=1", .. fault]);

        ToolRun run = await (hasFault ? StartAsync() : ToolRun.UntilViolatedAsync(StartAsync));

        Assert.That(run.With(GuaranteeState.Violated), Is.EqualTo(hasFault ? [] : new[] { Guarantee.Leases }));

        static void Prolong(LyingProxy proxy)
        {
            int grants = 0;
            proxy.Edit<LeaseGrantRequest>(
                each => each.TTL == 2 && Interlocked.Increment(ref grants) <= 4, static each => each.TTL = 16);
            proxy.Edit<LeaseGrantResponse>(static each => each.TTL == 16, static each => each.TTL = 2);
            proxy.Fail<LeaseKeepAliveRequest>(StatusCode.Unavailable);
            proxy.Fail<LeaseTimeToLiveRequest>(StatusCode.Unavailable);
        }
    }

    [TestCase(false, "None", false)]
    [TestCase(false, "CoverEvents", true)]
    [TestCase(true, "CoverEvents", false)]
    [TestCase(true, "NeverFall", true)]
    [Category("Native")]
    public async Task WatchHeader_OutOfOrder_IsJudgedByTheServersRule(bool isAhead, string rule, bool isViolation)
    {
        await using var proxy = new LyingProxy(_store.Client);
        proxy.Edit<WatchResponse>(
            static each => each.Events.Count > 0 && each.Header.Revision % 2 == 0,
            each => each.Header.Revision = isAhead ? int.MaxValue : 1);

        ToolRun run = await ToolRun.OfAsync(
            new AttachedStore([new(await proxy.StartAsync())], new($"{Guid.NewGuid():N}/")),
            new() { Duration = TimeSpan.FromSeconds(2), IsSubset = true, WatchHeaders = Enum.Parse<HeaderRule>(rule) });

        Assert.That(run.With(GuaranteeState.Violated), Is.EqualTo(isViolation ? new[] { Guarantee.WatchOrder } : []));
    }

    [Test]
    [Category("Native")]
    public async Task Stretch_KeepsItsViolation_AndItsLateWriteMisleadsNoOther()
    {
        var access = new StoreAccess($"{Guid.NewGuid():N}/");
        using var direct = new MemberCalls("store", new Uri($"http://{_store.Client}"), access);
        await using var proxy = new LyingProxy(_store.Client);
        proxy.Edit<RangeResponse>(
            static read => Lies.IsTraffic(read) && read.Kvs[0].Key.Span.IndexOf("/0/k/"u8) > 0,
            static read => read.Kvs[0].Value = ByteString.Empty);
        Task<ToolRun> running = ToolRun.OfAsync(
            new AttachedStore([new(await proxy.StartAsync())], access),
            new() { Duration = TimeSpan.FromSeconds(6), IsSubset = true, CallsPerStretch = 1 });

        await Polling.UntilAsync(
            "the second stretch writes",
            async _ => (await direct.RequireAsync(new Operation.Range("1/", "10"), Timeout)).KeyValues.Count > 0,
            Timeout);
        await direct.RequireAsync(new Operation.Put("0/k/1", "0/late"), Timeout);

        ToolRun run = await running;
        Assert.That(run.Report!.Chaos.Single().Violations, Has.Count.EqualTo(1));
        run.AssertViolated(Guarantee.Linearizable, "not the state");
        Assert.That(run.With(GuaranteeState.Held), Is.EqualTo([Guarantee.WatchOrder]), "the others stopped early");
    }

    [Test]
    [Category("Native")]
    public async Task FirstCalls_ThatAreLate_DoNotEndTheRun()
    {
        (int reads, int writes) = (0, 0);

        ToolRun run = await RunAsync(Delay, ["chaos", "--seconds=2", "--profile=kubernetes"]);

        Assert.That(run.Report!.Errors, Is.Empty);
        Assert.That(run.With(GuaranteeState.Violated), Is.Empty);

        void Delay(LyingProxy proxy)
        {
            proxy.Fail<RangeRequest>(StatusCode.DeadlineExceeded, _ => Interlocked.Increment(ref reads) == 1);
            proxy.Fail<TxnResponse>(StatusCode.DeadlineExceeded, _ => Interlocked.Increment(ref writes) is 1 or 3);
        }
    }

    [TestCase("etcd", 7)]
    [TestCase("kubernetes", 5)]
    [Category("Native")]
    public async Task Store_ThatLosesRequestsAndResponses_HoldsEverything(string profile, int guarantees)
    {
        int calls = 0;
        LyingProxy? used = null;
        ToolRun run = await RunAsync(Lose, ["chaos", "--seconds=6", $"--profile={profile}"]);

        Assert.That(run.With(GuaranteeState.Held).Count(), Is.EqualTo(guarantees));
        Assert.That(run.With(GuaranteeState.NotExercised), Is.EqualTo([Guarantee.NothingLost]));
        Assert.That(run.Code, Is.Zero);
        Assert.That(used!.Methods.Keys, Has.No.Member("Compact"));
        Assert.That(used.Methods.ContainsKey("Put"), Is.EqualTo(profile == "etcd"));

        void Lose(LyingProxy proxy)
        {
            used = proxy;
            proxy.Fail<TxnRequest>(StatusCode.Unavailable, _ => Interlocked.Increment(ref calls) % 11 == 0);
            proxy.Fail<TxnResponse>(StatusCode.Unavailable, _ => Interlocked.Increment(ref calls) % 7 == 0);
            proxy.Fail<DeleteRangeRequest>(StatusCode.Unavailable, _ => Interlocked.Increment(ref calls) % 5 == 0);
            proxy.Fail<DeleteRangeResponse>(StatusCode.Unavailable, _ => Interlocked.Increment(ref calls) % 3 == 0);
        }
    }

    [Test]
    [Category("Native")]
    public async Task Guarantees_RefusedOrHardlyTried_AreNotHeld_AndTheServersWordsStayText()
    {
        ToolRun run = await RunAsync(
            static proxy =>
            {
                proxy.Fail<LockRequest>(StatusCode.Unimplemented);
                proxy.Fail<LeaseKeepAliveRequest>(StatusCode.Unavailable);
                proxy.Fail<DeleteRangeRequest>(StatusCode.Unimplemented, static each => each.Key.Span[^1] == '/');
            },
            ["chaos", "--seconds=2"]);

        Assert.That(run.With(GuaranteeState.NotServed), Is.EqualTo([Guarantee.Locks]));
        Assert.That(run.With(GuaranteeState.NotExercised), Has.Member(Guarantee.Leases));
        Assert.That(run.Code, Is.EqualTo(2));
        Assert.That(run.Files, Does.Contain("&lt;script&gt;no").And.Not.Match("<script|<link|src=|'NaN"));
    }

    [Test]
    [Category("Native")]
    public async Task Options_ThatAlwaysFail_AreNotHeld()
    {
        ToolRun run = await RunAsync(
            static proxy =>
            {
                proxy.Fail<RangeRequest>(StatusCode.Internal, static list => list.KeysOnly);
                proxy.Fail<TxnRequest>(StatusCode.Internal, static txn => txn.Compare.Count > 2);
                proxy.Fail<WatchRequest>(StatusCode.Internal, static each => each.CreateRequest is { PrevKv: false });
            },
            ["chaos", "--seconds=10"]);

        Assert.That(run.With(GuaranteeState.Violated), Is.Empty);
        Assert.That(
            run.Files,
            Does.Contain("lists of keys failed").And.Contain("transactions with many conditions failed")
                .And.Contain("watches without previous values failed"));
    }

    [Test]
    [Category("Native")]
    public async Task Watches_ThatAreAlwaysCanceledWithAReason_AreNotHeld([Values] bool isConfirmedFirst)
    {
        ToolRun run = await RunAsync(
            proxy =>
            {
                // The store refuses a range that ends before it begins, and gives that reason.
                Lies.EditWatches(
                    proxy, static watch => !watch.PrevKv, static watch => watch.RangeEnd = ByteString.CopyFrom(1));
                proxy.Replace<WatchResponse>(each => isConfirmedFirst && each is { Created: true, Canceled: true }
                    ? ConfirmAndCancel(each)
                    : [each]);
            },
            ["chaos", "--seconds=10"]);

        Assert.That(run.With(GuaranteeState.Held), Has.No.Member(Guarantee.WatchCompleteness));
        Assert.That(run.Files, Does.Contain("watches without previous values failed"));

        static WatchResponse[] ConfirmAndCancel(WatchResponse refusal) =>
            [new(refusal) { Canceled = false, CancelReason = "" }, new(refusal) { Created = false }];
    }

    [Test]
    [Category("Native")]
    public async Task Leases_ThatCannotBeRevoked_AreNotServed()
    {
        ToolRun run = await RunAsync(
            static proxy => proxy.Fail<LeaseRevokeRequest>(StatusCode.Unimplemented), ["chaos", "--seconds=5"]);

        Assert.That(run.With(GuaranteeState.NotServed), Has.Member(Guarantee.Leases));
    }

    [Test]
    [Category("Native")]
    public async Task Store_ThatAppliesWritesBeyondItsQuota_IsNotBlamed()
    {
        var full = new Status(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded");

        ToolRun run = await RunAsync(
            proxy => proxy.Replace<PutResponse>(_ => throw new RpcException(full)),
            ["chaos", "--seconds=2", "--recovery-seconds=5"]);

        Assert.That(run.With(GuaranteeState.Violated), Is.Empty);
        Assert.That(run.Report!.Errors, Has.Some.Contains("quota"));
    }

    [Test]
    [Category("Native")]
    public async Task Lease_WhoseGrantIsOvertakenByItsRevocation_IsRevokedAtTheEnd()
    {
        long late = 0;
        int revocations = 0;

        await RunAsync(Overtake, ["chaos", "--seconds=2"]);

        Assert.That(revocations, Is.GreaterThan(1));

        void Overtake(LyingProxy proxy)
        {
            proxy.Fail<LeaseGrantResponse>(
                StatusCode.Unavailable,
                grant => grant.TTL == 10 && Interlocked.CompareExchange(ref late, grant.ID, 0) == 0);
            proxy.Edit<LeaseRevokeRequest>(each => each.ID == late && ++revocations == 1, static each => each.ID = 1);
        }
    }

    [TestCase("true", RunEnding.Interrupted)]
    [TestCase("false", RunEnding.Failed)]
    [Category("Native")]
    public async Task Fault_InterruptedOrFailed_IsUndone_AndItsCommandsStayPrivate(string end, RunEnding ending)
    {
        string file = Path.Combine(_store.Folder, $"private-{end}");
        using var stopping = new CancellationTokenSource();
        string[] fault = ["--inject", "mark", $"echo do >{file}; {end}", $"echo undo $MEMBER_HOST >>{file}"];
        Task<ToolRun> running = RunAsync(static _ => { }, ["chaos", "--fault-seconds=600", .. fault], stopping.Token);
        if (ending == RunEnding.Interrupted)
        {
            await Polling.UntilAsync("the fault begins", _ => Task.FromResult(File.Exists(file)));
            await stopping.CancelAsync();
        }

        ToolRun run = await running;
        Assert.That(File.ReadAllText(file), Is.EqualTo("do\nundo 127.0.0.1\n"));
        Assert.That((run.Code, run.Report!.Ending), Is.EqualTo((2, ending)));
        Assert.That(run.Files, Does.Contain("UNDO_1").And.Not.Contain("private"));
    }

    [Test]
    [Category("Native")]
    public async Task Bench_AtTheEndOfItsBudget_Stops_AndReportsWhatItHas()
    {
        ToolRun run = await RunAsync(
            static _ => { },
            ["bench", "get", "put", "--keys=9", "--value-bytes=50000", "--write-mib=1", "--seconds=1", "--shape=1x2"]);

        Assert.That(run.Report!.Errors.Single(), Does.Contain("--write-mib"));
        Assert.That(run.Report.Bench.Tables.Single().Title, Does.StartWith("get"));
    }

    [Test]
    [Category("Native")]
    public async Task Cleanup_OfTwoStoresWithOneClusterId_EmptiesBoth()
    {
        using var other = ServerProcess.StartFresh(ServerKind.Parse(ChaosRunTests.Server), Path.GetTempPath());
        var access = new StoreAccess($"{Guid.NewGuid():N}/");
        using var direct = new MemberCalls("other", new Uri($"http://{other.Client}"), access);
        await using LyingProxy first = new(_store.Client), second = new(other.Client);
        first.Edit<RangeResponse>(static _ => true, static read => read.Header.ClusterId = 1);
        second.Edit<RangeResponse>(static _ => true, static read => read.Header.ClusterId = 1);

        ToolRun run = await ToolRun.OfAsync(
            new AttachedStore([new(await first.StartAsync()), new(await second.StartAsync())], access),
            new() { Duration = TimeSpan.FromSeconds(2), Patience = TimeSpan.FromSeconds(1), IsSubset = true });

        OperationResult left = await direct.RequireAsync(new Operation.Range("", KeyInterval.ToEnd), Timeout);
        Assert.That(run.Report!.Notes, Has.Some.Contains("were removed"));
        Assert.That(left.Revision, Is.GreaterThan(1));
        Assert.That(left.KeyValues, Is.Empty);
    }

    /// <summary>Also requires that of all keys under the test's prefix only a neighbour is left, unchanged.</summary>
    private async Task<ToolRun> RunAsync(Action<LyingProxy> plant, string[] words, CancellationToken stopping = default)
    {
        string prefix = $"{Guid.NewGuid():N}/";
        var all = new Operation.Range("", KeyInterval.ToEnd);
        using var direct = new MemberCalls("store", new Uri($"http://{_store.Client}"), new StoreAccess(prefix));
        await direct.RequireAsync(new Operation.Put("neighbour", "stays"), Timeout);
        OperationResult before = await direct.RequireAsync(all, Timeout);
        await using var proxy = new LyingProxy(_store.Client);
        plant(proxy);

        ToolRun run =
            await ToolRun.OfAsync([.. words, "--endpoints", await proxy.StartAsync(), "--prefix", prefix], stopping);

        Assert.That((await direct.RequireAsync(all, Timeout)).KeyValues, Is.EqualTo(before.KeyValues));
        return run;
    }
}
