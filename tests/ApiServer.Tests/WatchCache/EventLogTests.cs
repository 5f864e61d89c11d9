using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.WatchCache;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>Goal: a watch receives all events in order, and a slow client needs no more memory than others.</summary>
public sealed class EventLogTests
{
    private const int ValueBytes = 10_000;

    private static readonly Revision Begin = new(10);
    private static readonly WatchScope All = new("/registry/pods/");

    [Test]
    public void Collect_MuchAtOnce_ComesInPiecesThatLeaveNothingOut()
    {
        long[] revisions = [.. Enumerable.Range(11, 100).Select(revision => (long)revision)];
        EventLog log = Fill(revisions);
        List<long> seen = [];
        Revision position = Begin;
        while (position < new Revision(200))
        {
            List<StoreEvent> piece = [];
            position = log.Collect(All, position, new Revision(200), piece)!.Value;
            Assert.That(piece, Has.Count.LessThanOrEqualTo(10));
            seen.AddRange(piece.Select(happened => happened.Revision.Value));
        }

        Assert.That(seen, Is.EqualTo(revisions));
    }

    [Test]
    public void Collect_EventsOfOneRevision_AreNotParted()
    {
        EventLog log = Fill([11, .. Enumerable.Repeat(12L, 50), 13]);
        List<StoreEvent> piece = [];
        Assert.That(log.Collect(All, Begin, new Revision(13), piece), Is.EqualTo(new Revision(12)));
        Assert.That(piece, Has.Count.EqualTo(51));
    }

    // A lease deletes many objects in one revision, and watches may read while the watch cache adds them.
    [Test]
    public void Collect_BetweenEventsOfOneRevision_LeavesThemForLater()
    {
        EventLog log = Fill([11, 12]);
        List<StoreEvent> seen = [];
        Revision position = log.Collect(All, Begin, new Revision(11), seen)!.Value;
        log.Add(CreateEvent(12));
        log.Collect(All, position, new Revision(12), seen);
        Assert.That(seen.Select(happened => happened.Revision.Value), Is.EqualTo(new[] { 11, 12, 12 }));
    }

    [Test]
    public void Collect_BehindWhatIsKept_IsRefused()
    {
        EventLog log = Fill([11, 12]);
        log.Drop(1);
        Assert.That(log.Collect(All, Begin, new Revision(12), []), Is.Null);
        Assert.That(log.Collect(All, new Revision(11), new Revision(12), []), Is.EqualTo(new Revision(12)));
    }

    [Test]
    public void Event_WakesOnlyItsOwnWatchers_AndTheOthersStayCurrent([Values(20, 200)] int nodes)
    {
        EventLog log = Fill([]);
        WatchSignal[] watchers =
        [
            .. from node in Enumerable.Range(0, nodes)
               from scope in (WatchScope[])
                   [new($"n{node}", IsNode: true), new($"/registry/pods/n/p{node}"), new($"/registry/pods/n{node}/")]
               select new WatchSignal(scope),
        ];
        Array.ForEach(watchers, log.Register);
        log.Add(CreateEvent(11));
        log.WakeConcerned(TimeProvider.System);
        log.Drop(1);

        string[] concerned = ["n11", "/registry/pods/n/p11"];
        Assert.That(
            from watcher in watchers where watcher.WaitAsync().AsTask().IsCompleted select watcher.Scope.Value,
            Is.EqualTo(concerned));
        Assert.That(
            from watcher in watchers
            where log.Collect(watcher.Scope, Begin, new Revision(11), []) is null
            select watcher.Scope.Value,
            Is.EqualTo(concerned));
    }

    [Test]
    public void Watcher_RegisteredBeforeItsEventIsPublished_IsWoken()
    {
        EventLog log = Fill([11]);
        var watcher = new WatchSignal(new WatchScope("n11", IsNode: true));
        log.Register(watcher);
        log.WakeConcerned(TimeProvider.System);
        Assert.That(watcher.WaitAsync().AsTask().IsCompleted, Is.True);
    }

    [Test]
    public void Window_ThatIsFull_TakesFromTheLargestLog()
    {
        EventLog[] logs = [Fill([11]), Fill([12, 13, 14, 15, 16])];

        new EventWindow(4 * ValueBytes, () => logs).Add(logs.Sum(static log => log.Bytes));

        Assert.That(logs.Select(static log => log.CompleteAfter.Value), Is.EqualTo([10, 14]));
    }

    [Test]
    public void Window_AsTimePasses_DropsOldEventsOfLargeLogs()
    {
        EventLog[] logs = [Fill([11]), Fill(Enumerable.Sequence(12L, 100, 1))];
        var window = new EventWindow(long.MaxValue, () => logs);
        long ageMax = (long)EventWindow.AgeMax.TotalMilliseconds;
        IEnumerable<long> BeginsAt(long now, long reached)
        {
            window.Age(now, new Revision(reached));
            return logs.Select(static log => log.CompleteAfter.Value);
        }

        Assert.That(BeginsAt(0, reached: 50), Is.EqualTo([10, 10]));
        Assert.That(BeginsAt(ageMax - 1, reached: 100), Is.EqualTo([10, 10]));
        Assert.That(BeginsAt(ageMax, reached: 100), Is.EqualTo([10, 50]));
        Assert.That(BeginsAt(2 * ageMax, reached: 100), Is.EqualTo([10, 94]));
    }

    [TestCase(11, false, true)]
    [TestCase(11, true, false)]
    [TestCase(10, false, false)]
    [TestCase(12, false, false)]
    public void Copy_OfAChange_SharesItsPreviousValue_IfTheLogHasThat(long revision, bool differs, bool isShared)
    {
        StoreEvent first = CreateEvent(11);
        EventLog log = Fill([]);
        log.Add(first);
        StoredValue previous = CreateEvent(revision).Change.Current;
        if (differs)
        {
            previous = previous with { Value = "encrypted"u8.ToArray() };
        }

        var copy = StoreEvent.CopyOf(new(IsDelete: false, previous with { ModRevision = new(13) }, previous), log);

        Assert.That(ReferenceEquals(copy.Change.Previous, first.Change.Current), Is.EqualTo(isShared));
        Assert.That(copy.Change.Previous!.Value.ToArray(), Is.EqualTo(previous.Value.ToArray()));
        Assert.That(copy.Change.Current.Key.Span.Overlaps(first.Change.Current.Key.Span), Is.False);
    }

    private static EventLog Fill(IEnumerable<long> revisions)
    {
        var log = new EventLog(new SelectorIndex(new ServedKind(Pod.Definition, ObjectStrategy.Default), null!), Begin);
        foreach (long revision in revisions)
        {
            log.Add(CreateEvent(revision));
        }

        return log;
    }

    private static StoreEvent CreateEvent(long revision)
    {
        var stored = new StoredValue
        {
            Key = Encoding.UTF8.GetBytes($"/registry/pods/n/p{revision}"),
            Value = Encoding.UTF8.GetBytes($$$"""{"spec":{"nodeName":"n{{{revision}}}"}}""".PadRight(ValueBytes)),
            ModRevision = new Revision(revision),
            Version = 1,
        };
        return new StoreEvent(new WatchEvent(IsDelete: false, stored, Previous: null));
    }
}
