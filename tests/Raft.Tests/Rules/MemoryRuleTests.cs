using System.Runtime.CompilerServices;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Rules;

/// <summary>What a member must keep in memory, and what it must let go.</summary>
public sealed class MemoryRuleTests
{
    /// <summary>A log on disk may be larger than the memory.</summary>
    [Test]
    public void Restart_DropsEarlyEntries_WhileItStillReadsTheLog()
    {
        bool? isFirstKept = null;
        IEnumerable<Entry> ReadLog()
        {
            var first = new WeakReference(null);
            for (int index = 1; index <= 5; index++)
            {
                yield return NewEntry(index, first);
            }

            GC.Collect();
            isFirstKept = first.IsAlive;
        }

        _ = new ScriptedMember(
            ScriptedMember.FirstStart() with { HardState = new HardState(new Term(1), default), Tail = ReadLog() },
            ScriptedMember.Defaults with { WindowBytesMax = 0, BacklogBytesMax = 2 * EntryBytes });
        Assert.That(isFirstKept, Is.False);
    }

    [Test]
    public void Compaction_DropsTheConfigurationsThatWereReplaced()
    {
        (ScriptedMember leader, WeakReference replaced) = LeaderThatAddedALearner();
        leader.Core.CompactThrough(leader.Core.Committed);
        GC.Collect();
        Assert.That(replaced.IsAlive, Is.False);
        Assert.That(leader.Core.Configuration.Learners, Is.EqualTo(Members(2)));
    }

    [Test]
    public void Entries_ThatTheHostCannotTakeYet_WaitInMemory_EvenWithoutAWindow()
    {
        ScriptedMember leader = ScriptedMember.Leading(voters: 1);
        leader.Core.WindowBytesMax = 0;
        leader.Core.HandsOut = false;
        leader.Propose();
        Assert.That(Indexes(leader.Applied), Is.EqualTo(new long[] { 1 }));

        leader.Core.HandsOut = true;
        leader.Run();
        Assert.That(Indexes(leader.Applied), Is.EqualTo(new long[] { 1, 2 }));
        Assert.That(leader.Recalls, Is.Empty);
    }

    [Test]
    public void Leader_KeepsMoreThanTheSpareBytes_OnlyForAMemberThatLacksThem(
        [Values] bool isLarge, [Values] bool isLacked)
    {
        ScriptedMember leader = ScriptedMember.Leading();
        WeakReference payload = Propose(leader, isLarge ? RaftLog.SpareBytesMax : RaftLog.SpareBytesMax / 2);
        leader.Acknowledge(isLacked ? [2] : [2, 3]);
        leader.Propose();
        leader.Applied.Clear();

        GC.Collect();
        Assert.That(payload.IsAlive, Is.EqualTo(isLacked || !isLarge));
        GC.KeepAlive(leader);
    }

    // The methods below are not inlined, so that no variable of the test keeps the watched object alive.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Propose(ScriptedMember leader, long bytes)
    {
        byte[] payload = new byte[bytes];
        leader.Core.Propose(leader.Core.Term, payload, out _);
        leader.Run();
        return new WeakReference(payload);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Entry NewEntry(int index, WeakReference first)
    {
        byte[] payload = [1];
        if (index == 1)
        {
            first.Target = payload;
        }

        return Appends.Entry(index, 1) with { Payload = payload };
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (ScriptedMember Leader, WeakReference Replaced) LeaderThatAddedALearner()
    {
        ScriptedMember leader = ScriptedMember.Leading(voters: 1);
        var replaced = new WeakReference(leader.Core.Configuration);
        leader.Change(ChangeKind.AddLearner, 2);
        return (leader, replaced);
    }
}
