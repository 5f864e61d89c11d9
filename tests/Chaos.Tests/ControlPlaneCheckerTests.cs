using Keelson.Chaos.Kubernetes;
using Keelson.Client;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: the judge accepts what a right control plane may do, and notices each kind of violation.</summary>
internal sealed class ControlPlaneCheckerTests
{
    private static readonly SeenObject First = new("o", 10, "first");
    private static readonly SeenObject Second = new("o", 20, "second");
    private static readonly ObjectChange Added = new(WatchEventType.Added, First);
    private static readonly ObjectChange Modified = new(WatchEventType.Modified, Second);
    private static readonly ObjectChange Deleted = new(WatchEventType.Deleted, Second with { Version = 30 });

    // The object's life, in the seconds 1 to 2, 3 to 4 and 7 to 8.
    private static readonly ObjectCall Create = At(1, 2, ObjectVerb.Create, First) with { Value = "first" };
    private static readonly ObjectCall Update =
        At(3, 4, ObjectVerb.Update, Second) with { Value = "second", Expected = 10 };
    private static readonly ObjectCall Delete = At(7, 8, ObjectVerb.Delete) with { Expected = 20 };

    private static readonly RunHistory Life = new()
    {
        Calls = [Create, Update, Delete],
        Watches = [Watch(5, Added, Modified, Deleted)],
    };

    [Test]
    public void Reads_BesideAWrite_MaySeeEitherSide() => Assert.That(
        Check(With(
            At(3.1, 3.5, ObjectVerb.Get, Second),
            At(3.4, 3.9, ObjectVerb.Get, First),
            At(3.2, 5, ObjectVerb.List, First) with { Version = 19 },
            Refused(0, 9, ObjectVerb.Create, ObjectOutcome.AlreadyExists),
            Refused(2.5, 3.5, ObjectVerb.Update, ObjectOutcome.Conflict) with { Expected = 10 },
            Refused(5, 7.5, ObjectVerb.Get, ObjectOutcome.NotFound))),
        Is.Empty);

    [Test]
    public void AWriteWithoutAnAnswer_MayHappenLate_OrNever()
    {
        ObjectCall late = Update with { Outcome = ObjectOutcome.Unknown, Objects = [] };
        ObjectCall[] calls = [Create, late, late with { Value = "never" }, At(5, 6, ObjectVerb.Get, First), Delete];
        Assert.That(Check(Life with { Calls = calls }), Is.Empty);
    }

    [TestCase(4.5, 5, Description = "after the write")]
    [TestCase(3.6, 3.7, Description = "after another read has seen the write")]
    public void AStaleRead_IsNoticed(double began, double ended) => Assert.That(
        Check(With(At(3.1, 3.5, ObjectVerb.Get, Second), At(began, ended, ObjectVerb.Get, First))),
        Is.EqualTo(["Linearizable: an answer was right at no moment of its call"]));

    [TestCase(ObjectVerb.Get, ObjectOutcome.NotFound)]
    [TestCase(ObjectVerb.Update, ObjectOutcome.Conflict)]
    [TestCase(ObjectVerb.Delete, ObjectOutcome.NotFound)]
    public void ARefusalWithoutAReason_IsNoticed(ObjectVerb verb, ObjectOutcome outcome) => Assert.That(
        Check(With(Refused(5, 6, verb, outcome) with { Expected = 20 })),
        Is.EqualTo(["Linearizable: an answer was right at no moment of its call"]));

    [Test]
    public void AReadOfAWriteThatHadNotBegun_IsNoticed() =>
        Assert.That(Check(With(At(2.2, 2.8, ObjectVerb.Get, Second))), Has.One.StartsWith("Linearizable"));

    [TestCase(15, "a list is older than what was finished before it began")]
    [TestCase(25, "a list is not the state at its version")]
    public void AWrongList_IsNoticed(long version, string summary) => Assert.That(
        Check(With(At(5, 6, ObjectVerb.List, First) with { Version = version })),
        Is.EqualTo([$"Linearizable: {summary}"]));

    [TestCase(20, "Linearizable: two changes have the version 20")]
    [TestCase(21, "Transactions: a write was carried out although its condition did not hold")]
    public void TwoUpdatesOfOneVersion_AreNoticed(long version, string summary) => Assert.That(
        Check(new() { Calls = [Create, Update, Update with { Value = "x", Objects = [new("o", version, "x")] }] }),
        Has.One.EqualTo(summary));

    [Test]
    public void AWrite_OrderedBeforeAnEarlierOne_IsNoticed() => Assert.That(
        Check(With(At(3, 4, ObjectVerb.Create, new SeenObject("p", 9, "p")) with { Name = "p", Value = "p" })),
        Has.One.EqualTo("Linearizable: a write is ordered before what was finished before it began"));

    [Test]
    public void ARefusedWriteThatHappened_IsNoticed() => Assert.That(
        Check(Life with { Calls = [Create, Update with { Outcome = ObjectOutcome.Conflict, Objects = [] }, Delete] }),
        Is.EqualTo(["Linearizable: a write that was refused was carried out"]));

    [Test]
    public void AWriteThatHappenedTwice_IsNoticed() => Assert.That(
        Check(With(At(9, 10, ObjectVerb.Get, First with { Version = 40 }))),
        Has.One.EqualTo("Linearizable: a write was carried out twice"));

    [Test]
    public void ADeletionThatNobodyAskedFor_IsNoticed() => Assert.That(
        Check(Life with { Calls = [Create, Update] }), Is.EqualTo(["Linearizable: nobody asked for a change"]));

    [Test]
    public void ADeletionThatDidNotHappen_IsNoticed() => Assert.That(
        Check(Life with { Watches = [] }), Is.EqualTo(["NothingLost: an acknowledged write is not among the changes"]));

    [Test]
    public void AnObjectThatOneMasterLacks_IsLost_IfItWasAcknowledged()
    {
        ObjectCall[] lists = [At(5, 6, ObjectVerb.List, First), At(5, 6, ObjectVerb.List) with { Master = "m2" }];
        Assert.Multiple(() =>
        {
            Assert.That(
                Check(new() { Inserts = [Create], FinalReads = lists }), Is.EqualTo(["NothingLost: m2 has lost o"]));
            Assert.That(
                Check(new() { Inserts = [Create with { Outcome = ObjectOutcome.Unknown }], FinalReads = lists }),
                Is.Empty);
        });
    }

    [Test]
    public void Watches_MayEndAnywhere_AndBeResumedFromABookmark() => Assert.That(
        Check(Life with { Watches = [Watch(5, Added, Bookmark(10), Bookmark(19)), Watch(19, Modified, Deleted)] }),
        Is.Empty);

    [TestCaseSource(nameof(WrongWatches))]
    public void AWrongWatch_IsNoticed(WatchSession watch, string summary) =>
        Assert.That(Check(Life with { Watches = [.. Life.Watches, watch] }), Is.EqualTo([summary]));

    [Test]
    public void AnEventThatAllWatchesSkip_IsNoticedByItsAnswer() => Assert.That(
        Check(Life with { Watches = [Watch(5, Added, Deleted)] }),
        Is.EqualTo(["WatchCompleteness: a watch skipped an event"]));

    [TestCase(9, 1)]
    [TestCase(10, 0)]
    public void ContainersOfAnOrdinal_MustNotOverlap(int began, int violations)
    {
        ContainerSpan old = new("n1", "db-0", "a", TimeSpan.Zero, TimeSpan.FromSeconds(10));
        ContainerSpan next = new("n2", "db-0", "b", TimeSpan.FromSeconds(began), TimeSpan.FromSeconds(20));
        Assert.That(
            Check(new() { Containers = [next, old, old with { Pod = "db-1" }] }),
            Is.EqualTo(Enumerable.Repeat("OnePerOrdinal: db-0 ran twice at once", violations)));
    }

    private static IEnumerable<TestCaseData> WrongWatches() =>
    [
        new(Watch(5, Added, Deleted), "WatchCompleteness: a watch skipped an event"),
        new(Watch(10, Deleted), "WatchCompleteness: a watch skipped an event"),
        new(Watch(10, Bookmark(20)), "Progress: a watch skipped an event"),
        new(Watch(5, Added, Deleted, Modified), "WatchOrder: a watch reordered events"),
        new(Watch(5, Added, Added), "WatchOrder: a watch repeated what it had passed"),
        new(Watch(20, Modified, Deleted), "WatchOrder: a watch repeated what it had passed"),
        new(Watch(20, Bookmark(15)), "Progress: a watch repeated what it had passed"),
    ];

    private static string[] Check(RunHistory history) =>
        [.. ControlPlaneChecker.Check(history).Select(static anomaly => $"{anomaly.Guarantee}: {anomaly.Summary}")];

    private static RunHistory With(params ObjectCall[] calls) => Life with { Calls = [.. Life.Calls, .. calls] };

    private static ObjectCall At(double began, double ended, ObjectVerb verb, params SeenObject[] all) => new(verb, "o")
    {
        Master = "m1",
        Began = TimeSpan.FromSeconds(began),
        Ended = TimeSpan.FromSeconds(ended),
        Outcome = ObjectOutcome.Done,
        Objects = all,
    };

    private static ObjectCall Refused(double began, double ended, ObjectVerb verb, ObjectOutcome outcome) =>
        At(began, ended, verb) with { Outcome = outcome };

    private static WatchSession Watch(long from, params ObjectChange[] events) =>
        new("m1", from, TimeSpan.Zero, events);

    private static ObjectChange Bookmark(long version) => new(WatchEventType.Bookmark, new("", version, ""));
}
