using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Simulation;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>
/// Goal: a write costs three members no more than docs/raft.md lists. Method: counts in virtual time, without
/// heartbeats. The first member leads.
/// </summary>
public sealed class LoneWriteTests
{
    private const int Writes = 20;

    private readonly ManualClock _clock = new();
    private readonly Queue<Message> _network = new();
    private SteppedOrder[] _members = [];
    private int _sends;

    private (int Sends, int Syncs, int WakeUps) Costs =>
        (_sends, _members.Sum(static member => member.Syncs), _members.Sum(static member => member.WakeUps));

    [SetUp]
    public void Elect()
    {
        MemberId[] ids = [new(1), new(2), new(3)];
        var options = new ReplicaOptions
        {
            Self = default,
            Bootstrap = Configuration.Of(ids),
            Send = _network.Enqueue,
            HeartbeatMilliseconds = 60_000,
        };
        _members = [.. ids.Select(id => new SteppedOrder(options with { Self = id }, _clock, segmentBytes: 1 << 20))];
        _network.Enqueue(new Message { Kind = MessageKind.TimeoutNow, From = ids[1], To = ids[0], Term = new Term(1) });
        Deliver();
        foreach (SteppedOrder member in _members)
        {
            // The votes wait for the first log segments.
            member.Segments.Run();
            member.Step();
        }

        Pass(10);
        _sends = 0;
        Array.ForEach(_members, static member => (member.Syncs, member.WakeUps) = (0, 0));
    }

    [TearDown]
    public void Close() => Array.ForEach(_members, static member => member.Dispose());

    [TestCase(0, 6)]
    [TestCase(1, 7)]
    public void LoneWrite_NeedsNoTimer_AndOneSyncOfEachMember(int through, int messages)
    {
        for (int write = 0; write < Writes; write++)
        {
            _members[through].Propose(300);
            Deliver();
            AssertAllKnowTheCommit();
            Pass(10);
        }

        Assert.That(Costs, Is.EqualTo((messages * Writes, 3 * Writes, messages * Writes)));
    }

    [Test]
    public void CloseWrites_CarryTheCommitsBeforeThem_AndTheLastIsToldAfterTheDelay()
    {
        for (int write = 0; write < Writes; write++)
        {
            _members[0].Propose(300);
            Pass(1);
        }

        Pass(CommitNotices.DelayMilliseconds - 1);

        AssertAllKnowTheCommit();
        // Only the first write and the last have their two notices, and only the last has a timer.
        Assert.That(Costs, Is.EqualTo(((4 * Writes) + 4, 3 * Writes, (4 * Writes) + 5)));
    }

    private void AssertAllKnowTheCommit() => Assert.That(
        _members.Select(static member => member.Order.Replica.Committed),
        Is.All.EqualTo(_members[0].Order.Replica.LastAppended));

    private void Pass(long milliseconds)
    {
        Deliver();
        for (long left = milliseconds; left > 0; left--)
        {
            _clock.Advance(1);
            long now = _clock.MonotonicMilliseconds;
            foreach (SteppedOrder member in _members.Where(member => member.Order.DueMilliseconds <= now))
            {
                member.WakeUps++;
                member.Step();
            }

            Deliver();
        }
    }

    private void Deliver()
    {
        while (_network.TryDequeue(out Message? message))
        {
            _sends++;
            SteppedOrder member = _members[message.To.Value - 1];
            member.Order.Replica.Receive(message);
            member.Step();
        }
    }
}
