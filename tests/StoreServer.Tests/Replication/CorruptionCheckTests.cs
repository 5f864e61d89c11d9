using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>Members that compare the hashes of their states, without the rest of a cluster.</summary>
public sealed class CorruptionCheckTests
{
    private const ulong Right = 7;

    private readonly Queue<Message> _network = new();

    [Test]
    public void Compare_AllStatesEqual_NeedsOneRequestEach()
    {
        Member[] members = Begin(Right, Right, Right);
        Compare(members);
        Assert.That(members.Select(member => member.Agreement.IsOutvoted), Is.All.False);
        members[0].Agreement.Start(new Term(1), ConfigurationOf(members));
        Assert.That(_network, Is.Empty, "no entry was applied since, so nothing is compared");
    }

    [TestCase(0)]
    [TestCase(2)]
    public void Compare_OneStateDiffers_InformsOnlyThatMember(int wrong)
    {
        Member[] members = Begin([.. Enumerable.Range(0, 3).Select(number => number == wrong ? 8 : Right)]);
        Compare(members);
        Assert.That(
            members.Select(member => member.Agreement.IsOutvoted),
            Is.EqualTo(Enumerable.Range(0, 3).Select(number => number == wrong)));
        Assert.That(members[0].Agreement.IsUndecided, Is.False);
    }

    [Test]
    public void Compare_NoStateHasAMajority_InformsNobody()
    {
        Member[] members = Begin(Right, 8);
        Compare(members);
        Assert.That(members.Select(member => member.Agreement.IsOutvoted), Is.All.False);
        Assert.That(members[0].Agreement.IsUndecided);
    }

    /// <summary>A member that lags is asked for the hash at an index that it has not applied yet.</summary>
    [Test]
    public void Compare_MemberLags_AnswersWhenItHasCaughtUp()
    {
        Member[] members = Begin(Right, Right, Right);
        members[0].Apply(11, 9);
        members[1].Apply(11, 9);
        Compare(members);
        members[2].Apply(11, 10);
        members[2].Agreement.Respond();
        Deliver(members);
        Assert.That(members[2].Agreement.IsOutvoted);
    }

    private static Configuration ConfigurationOf(Member[] members) => Configuration.Of(members.Select(each => each.Id));

    private Member[] Begin(params ulong[] hashes) =>
        [.. hashes.Select((hash, number) => new Member(new MemberId((ulong)number + 1), hash, _network.Enqueue))];

    private void Compare(Member[] members)
    {
        members[0].Agreement.Start(new Term(1), ConfigurationOf(members));
        Deliver(members);
    }

    private void Deliver(Member[] members)
    {
        while (_network.TryDequeue(out Message? message))
        {
            members[(int)message.To.Value - 1].Agreement.Take(message, ConfigurationOf(members));
        }
    }

    private sealed class Member
    {
        private readonly AppliedHashes _applied;

        public Member(MemberId id, ulong hash, Action<Message> send)
        {
            Id = id;
            _applied = new AppliedHashes(StateOf(10, hash));
            Agreement = new CorruptionCheck(id, _applied, send);
        }

        public MemberId Id { get; }

        public CorruptionCheck Agreement { get; }

        public void Apply(long index, ulong hash) => _applied.Note(StateOf(index, hash));

        private static StoreState StateOf(long index, ulong hash) =>
            StoreState.Empty with { AppliedIndex = new LogIndex(index), ChainHash = hash };
    }
}
