using Keelson.Base;
using Keelson.Raft.Log;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Parts;

/// <summary>What the log keeps in memory, reads back, and refuses. Each test begins with entries 1 to 6.</summary>
public sealed class RaftLogTests
{
    private const int Plenty = 1000;

    [TestCase(6, 1, 1)]
    [TestCase(6, (3 * EntryBytes) - 1, 2)]
    [TestCase(6, 3 * EntryBytes, 3)]
    [TestCase(4, Plenty, 4)]
    [TestCase(6, Plenty, 6)]
    public void Read_FromMemoryOrDisk_ReturnsWhatFits_ButAtLeastOneEntry(long last, int bytesMax, int count)
    {
        long[] expected = Indexes(Entries(1, count));
        Assert.That(Indexes(Filled().Read(At(1), At(last), bytesMax)), Is.EqualTo(expected));

        // Another follower has asked for more than this one may get.
        RaftLog log = Requesting(first: 1);
        log.Recalled(At(1), Entries(1, 6));
        Assert.That(Indexes(log.Read(At(1), At(last), bytesMax)), Is.EqualTo(expected));
    }

    [TestCase(2, 2)]
    [TestCase(5, 4)]
    [TestCase(6, 4)]
    public void Read_AsksTheDiskOnlyForWhatIsNeededAndNotInMemory(long last, long lastWanted)
    {
        RaftLog log = Filled(window: 0, backlog: 0);
        log.MarkDurable(At(4));
        Assert.That(log.Read(At(1), At(last), Plenty), Is.Empty);
        Assert.That(log.TakeWanted(), Is.EqualTo(new[] { new EntryRange(At(1), At(lastWanted), Plenty) }));
    }

    [Test]
    public void Recalled_NothingOrOtherEntries_AreRequestedAgain()
    {
        Entry[][] answers = [[], Entries(4, 6), [Appends.Entry(3, 1), Appends.Entry(4, 2)]];
        foreach (Entry[] answer in answers)
        {
            RaftLog log = Requesting(first: 3);
            log.Recalled(At(3), answer);
            Assert.That(log.Read(At(3), At(6), Plenty), Is.Empty);
            Assert.That(log.TakeWanted(), Has.Length.EqualTo(1));
        }
    }

    [Test]
    public void Recalled_StayForOneRound_AndOnlyIfTheyWereRequested()
    {
        RaftLog log = Requesting(first: 3);
        log.Recalled(At(3), Entries(3, 6));
        log.Recalled(At(2), Entries(2, 6));
        Assert.That(log.Read(At(3), At(6), Plenty), Has.Count.EqualTo(4));
        Assert.That(log.Read(At(2), At(6), Plenty), Is.Empty);

        log.TakeWanted();
        Assert.That(log.Read(At(3), At(6), Plenty), Is.Empty);
    }

    [Test]
    public void Recalled_AndThenReplaced_AreNotRead([Values] bool bySnapshot)
    {
        RaftLog log = Requesting(first: 3);
        log.Recalled(At(3), Entries(3, 6));
        if (bySnapshot)
        {
            log.Reset(Appends.Id(2, 2));
        }
        else
        {
            log.TruncateFrom(At(3));
        }

        log.Append(Appends.Entry(3, 2));
        log.MarkDurable(At(3));
        Assert.That(log.Read(At(3), At(3), Plenty), Is.Empty);
    }

    [Test]
    public void Committed_ThatLeftMemory_AreHandedOutOnceTheyAreReadBack()
    {
        RaftLog log = Requesting(first: 1);
        log.Commit(At(2));
        Assert.That(log.TakeCommitted(Plenty), Is.Empty);
        log.Recalled(At(1), Entries(1, 6));
        Assert.That(Indexes(log.TakeCommitted(Plenty)), Is.EqualTo(new long[] { 1, 2 }));
    }

    [Test]
    public void Entries_NotHandedOutYet_StayInMemoryUpToTheBacklog()
    {
        RaftLog log = Filled(window: EntryBytes, backlog: 4 * EntryBytes);
        log.MarkDurable(At(6));
        Assert.That(FirstInMemory(log), Is.EqualTo(3));
    }

    [Test]
    public void Entries_LeaveMemory_WhenTheyAreHandedOutOrCompacted()
    {
        RaftLog log = Filled(window: 4 * EntryBytes);
        log.MarkDurable(At(6));
        log.Commit(At(5));
        log.TakeCommitted(Plenty);
        Assert.That(FirstInMemory(log), Is.EqualTo(3));
        log.CompactThrough(At(4));
        Assert.That(FirstInMemory(log), Is.EqualTo(5));
    }

    [TestCase(3, 2)]
    [TestCase(6, 4)]
    public void Truncation_LeavesDurableOnlyWhatWasAndRemains(long from, long durable)
    {
        RaftLog log = Filled();
        log.MarkDurable(At(4));
        log.TruncateFrom(At(from));
        Assert.That(log.Durable, Is.EqualTo(At(durable)));
    }

    [Test]
    public void Point05_CommittedEntries_CannotBeTruncated()
    {
        RaftLog log = Filled();
        log.Commit(At(3));
        Assert.Throws<InvariantException>(() => log.TruncateFrom(At(3)));
    }

    [Test]
    public void Compaction_OfEntriesThatWereNotHandedOut_IsRefused()
    {
        RaftLog log = Filled();
        log.Resume(applied: At(3));
        Assert.That(log.Durable, Is.EqualTo(At(6)));
        Assert.Throws<InvariantException>(() => log.CompactThrough(At(4)));
    }

    [Test]
    public void Indexes_OutsideTheLog_AreRefused()
    {
        RaftLog log = Filled();
        log.Resume(applied: At(2));
        log.CompactThrough(At(2));

        Assert.Throws<InvariantException>(() => log.Commit(At(7)));
        Assert.Throws<InvariantException>(() => log.MarkDurable(At(7)));
        Assert.Throws<InvariantException>(() => log.Resume(At(1)));
        Assert.Throws<InvariantException>(() => log.Resume(At(7)));
        Assert.Throws<InvariantException>(() => log.Read(At(2), At(6), bytesMax: 1));
        Assert.Throws<InvariantException>(() => log.Read(At(3), At(7), bytesMax: 1));
        Assert.Throws<InvariantException>(() => log.Read(At(5), At(4), bytesMax: 1));
    }

    private static RaftLog Filled(long window = Plenty, long backlog = Plenty)
    {
        var log = new RaftLog { WindowBytesMax = window, BacklogBytesMax = backlog };
        Array.ForEach(Entries(1, 6), log.Append);
        return log;
    }

    // No entry is in memory, and the host was asked for those from the given one on.
    private static RaftLog Requesting(long first)
    {
        RaftLog log = Filled(window: 0, backlog: 0);
        log.MarkDurable(At(6));
        log.Read(At(first), At(6), Plenty);
        Assert.That(log.TakeWanted(), Has.Length.EqualTo(1));
        return log;
    }

    private static int FirstInMemory(RaftLog log) => Enumerable.Range(1, 7).First(index => log.IsInMemory(At(index)));
}
