using Keelson.Chaos.Checking;
using Keelson.Chaos.Clients;
using Keelson.Simulation.Checking;
using Keelson.Simulation.Model;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: a store is excused for what it may do, and for nothing next to that.</summary>
internal sealed class StoreCheckerTests
{
    [Test]
    public void Compaction_ThatNobodyAskedFor_IsAViolation_UnlessOthersMayCompact([Values] bool isOnlyCompactor)
    {
        var read = new Call(1, Client: 0, new Operation.Range("", KeyInterval.ToEnd) { Revision = 5 }, Invoked: 1)
        {
            Outcome = CallOutcome.Answered,
            Returned = 2,
            Result = new OperationResult { Error = EtcdError.Compacted },
        };
        var findings = new Findings();

        new StoreChecker([read], [], first: 9, isSubset: false).Check(findings, isOnlyCompactor);

        Assert.That(findings.Anomalies, Has.Count.EqualTo(isOnlyCompactor ? 1 : 0));
    }

    [TestCase("key", 0)]
    [TestCase("other", 1)]
    public void KeyNotFound_IsAViolation_UnlessTheKeyWasDeletedMeanwhile(string deleted, int violations)
    {
        static Call Answered(Operation request, long from, long to, OperationResult result) =>
            new(from, Client: 0, request, from) { Outcome = CallOutcome.Answered, Returned = to, Result = result };

        var notFound = new OperationResult { Error = EtcdError.KeyNotFound };
        Call[] calls =
        [
            Answered(new Operation.Put("other", "0"), 1, 2, new() { Revision = 2 }),
            Answered(new Operation.Put("key", "1"), 3, 4, new() { Revision = 3 }),
            Answered(new Operation.Put("key", "") { IgnoreValue = true }, 5, 8, notFound),
            Answered(new Operation.DeleteRange(deleted, ""), 6, 7, new() { Revision = 4, Deleted = 1 }),
            Answered(new Operation.Put("last", "2"), 9, 10, new() { Revision = 5 }),
        ];
        var findings = new Findings();

        new StoreChecker(calls, [], first: 1, isSubset: false).Check(findings, isOnlyCompactor: true);

        Assert.That(
            findings.Anomalies.Select(static each => each.Summary),
            Is.EqualTo(Enumerable.Repeat("a key that exists was not found", violations)));
    }

    [TestCase(0, true, GuaranteeState.NotExercised)]
    [TestCase(0, false, GuaranteeState.Held)]
    [TestCase(15, true, GuaranteeState.Held)]
    public void Calls_ThatStopWorkingWithoutAFault_HoldNothing(int served, bool isCalm, GuaranteeState state)
    {
        var findings = new Findings();
        findings.Cover(Guarantee.Transactions, refusal: null);
        var lasting = new LastingRefusals(_ => isCalm);
        for (int second = 0; second < 20; second++)
        {
            lasting.Add(Guarantee.Transactions, "transactions", TimeSpan.FromSeconds(second), second == served);
        }

        lasting.Report(findings);

        Assert.That(findings.Results.Single().State, Is.EqualTo(state));
    }

    [TestCase(30, GuaranteeState.Held)]
    [TestCase(0.5, GuaranteeState.NotExercised)]
    public void Calls_ThatHangWhileWritesAreServed_HoldNothing(double writesLater, GuaranteeState state)
    {
        static Call At(double second, Operation request, bool isServed) =>
            new(0, 0, request, TimeSpan.FromSeconds(second).Ticks)
            {
                EndedAt = TimeSpan.FromSeconds(second).Ticks + (isServed ? 1 : Recorder.Timeout.Ticks),
                Outcome = isServed ? CallOutcome.Answered : CallOutcome.Unknown,
                Result = isServed ? new OperationResult() : null,
            };
        var findings = new Findings();
        findings.Cover(Guarantee.Leases, refusal: null);
        var lasting = new LastingRefusals(static _ => true);
        IEnumerable<Call> questions = Enumerable.Range(0, 20)
            .Select(static second => At(second, new Operation.LeaseTimeToLive(1, Keys: false), second == 0));
        IEnumerable<Call> writes = Enumerable.Range(0, 20)
            .Select(second => At(second + writesLater, new Operation.Put("a", "1"), isServed: true));

        CallKinds.Count(findings, lasting, [.. questions, .. writes]);
        lasting.Report(findings);

        Assert.That(findings.Results.Single(each => each.Guarantee == Guarantee.Leases).State, Is.EqualTo(state));
    }

    [TestCase(7, GuaranteeState.Violated)]
    [TestCase(8, GuaranteeState.Held)]
    public void Revision_AfterAPowerCut_MustBeNew(int revision, GuaranteeState state)
    {
        var findings = new Findings();
        findings.Calls.Add(new("m1", new(1), new(2), HasWritten: true, "") { Revision = 7 });
        findings.Calls.Add(new("m1", new(4), new(5), HasWritten: true, "") { Revision = revision });
        var checker = new DurabilityChecker();
        checker.AddCut(new(3));

        checker.Check(findings);

        Assert.That(findings.Results.Single().State, Is.EqualTo(state));
    }

    [Test]
    public void Event_MayLackItsPreviousValue_OnlyAfterARequestToCancel([Values] bool isCanceling)
    {
        Call[] writes =
        [
            .. from revision in Enumerable.Range(2, 2)
               select new Call(revision, Client: 0, new Operation.Put("key", $"{revision}"), Invoked: 10 * revision)
               {
                   Outcome = CallOutcome.Answered,
                   Returned = (10 * revision) + 1,
                   Result = new OperationResult { Revision = revision },
               },
        ];
        var findings = new Findings();
        var watch = new RecordedWatch("m1", TimeSpan.Zero, new WatchLog("key", "", 3) { PreviousKeyValue = true });
        var truth = new StoreChecker(writes, [watch], first: 1, isSubset: false);
        truth.Check(findings, isOnlyCompactor: true);
        watch.Add(new WatchItem.Created(3), TimeSpan.Zero);
        watch.IsCanceling = isCanceling;
        var bare = new WatchEvent(Deleted: false, truth.Model.Changes[1].KeyValue, Previous: null);
        watch.Add(new WatchItem.Events(3, [bare], IsFragment: false), TimeSpan.Zero);

        new WatchChecker(truth, [watch], compacted: 0) { Options = new(), Stretch = new(0, () => true), Leases = [] }
            .Check(findings, refusal: null, requests: 0);

        Assert.That(findings.Anomalies, Has.Count.EqualTo(isCanceling ? 0 : 1));
    }

    [Test]
    public void WatchFromNow_MayMissAWrite_OnlyIfThatBeganBeforeItsConfirmation([Values(5, 15)] int confirmed)
    {
        var write = new Call(1, Client: 0, new Operation.Put("key", "value"), Invoked: 10)
        {
            Outcome = CallOutcome.Answered,
            Returned = 20,
            Result = new OperationResult { Revision = 2 },
        };
        var watch = new RecordedWatch("m1", TimeSpan.Zero, new WatchLog("key", "", Start: 0));
        watch.Add(new WatchItem.Created(2), new TimeSpan(confirmed));
        var findings = new Findings();
        var truth = new StoreChecker([write], [watch], first: 1, isSubset: false);
        truth.Check(findings, isOnlyCompactor: true);

        new WatchChecker(truth, [watch], compacted: 0) { Options = new(), Stretch = new(0, () => true), Leases = [] }
            .Check(findings, refusal: null, requests: 0);

        Assert.That(findings.Anomalies, Has.Count.EqualTo(confirmed < write.Invoked ? 1 : 0));
    }
}
