using Keelson.Raft.Log;
using Keelson.Raft.Messages;
using Keelson.Raft.Tests.Cluster;

namespace Keelson.Raft.Tests;

/// <summary>Elections. The numbers in the names refer to docs/raft.md.</summary>
public sealed class ElectionTests
{
    [Test]
    public void Point01_VoteIsAnswered_OnlyWhenTermAndVoteAreDurable()
    {
        var cluster = new TestCluster(1, 3, 3);
        cluster.Inject(MakeRequest(MessageKind.Vote, 2, 1, term: 5));
        Assert.That(cluster.Take(MessageKind.VoteResponse), Is.Empty);
        cluster.FinishWrite(cluster[1]);
        Assert.That(cluster.Take(MessageKind.VoteResponse).Single().Rejected, Is.False);
        Assert.That(cluster[1].Disk.HardState, Is.EqualTo(new HardState(new Term(5), TestCluster.Id(2))));
    }

    /// <summary>The ticks span several quorum checks, each of which forgets who was active.</summary>
    [Test]
    public void Leader_HasASuccessorAtEveryTick_ButNeverOneThatIsLongSilent()
    {
        var cluster = new TestCluster(1, 3, 3);
        TestMember leader = cluster.Elect();
        TestMember[] others = [.. cluster.Members.Where(member => member != leader)];
        cluster.Isolate(others[0].Id);
        for (int tick = 0; tick < 60; tick++)
        {
            cluster.Settle();
            cluster.Tick(leader);
            MemberId successor = leader.Core.FindSuccessor(mayBeBehind: false);
            Assert.That(successor, tick < 30 ? Is.AnyOf(others[0].Id, others[1].Id) : Is.EqualTo(others[1].Id));
        }
    }

    /// <summary>
    /// A member that has just stopped has the whole log, and counts as active for an election timeout.
    /// </summary>
    [Test]
    public void HandOver_AfterAMemberFellSilent_ReachesALivingOne(
        [Values(0, 3)] int silentTicks, [Range(0, 9)] int phase)
    {
        var cluster = new TestCluster(1, 5, 5);
        TestMember leader = cluster.Elect();
        void Run(int ticks)
        {
            for (int tick = 0; tick < ticks; tick++)
            {
                cluster.Tick(leader);
                cluster.Settle();
            }
        }

        Run(1 + phase);
        cluster.Isolate(leader.Core.FindSuccessor(mayBeBehind: true));
        Run(silentTicks);

        Assert.That(leader.Core.HandOver(mayBeBehind: true), Is.True);
        cluster.Run(leader);
        cluster.Settle();
        Run(3 - silentTicks);

        Assert.That(cluster.Leader, Is.Not.Null.And.Not.SameAs(leader));
    }

    [Test]
    public void Point01_PreVote_PersistsNothingAndChangesNoTerm()
    {
        var cluster = new TestCluster(1, 3, 3);
        cluster.Inject(MakeRequest(MessageKind.PreVote, 2, 1, term: 5));
        Assert.That(cluster.Take(MessageKind.PreVoteResponse).Single().Rejected, Is.False);
        Assert.That(cluster[1].Writes, Is.Empty);
        Assert.That(cluster[1].Core.Term, Is.EqualTo(new Term(0)));
    }

    /// <summary>
    /// A candidate whose own vote is not durable could forget it in a crash, and vote for another member in the same
    /// term.
    /// </summary>
    [Test]
    public void Point01_OwnVote_CountsWhenDurable()
    {
        var cluster = new TestCluster(1, 1, 1);
        for (int tick = 0; tick < 25; tick++)
        {
            cluster.Tick(cluster[1]);
        }

        Assert.That(cluster[1].Core.Role, Is.EqualTo(RaftRole.Candidate));
        cluster.Settle();
        Assert.That(cluster[1].Core.Role, Is.EqualTo(RaftRole.Leader));
    }

    /// <summary>
    /// Otherwise it could forget in a crash that it was the leader, and lead the same term again with other entries
    /// (found by seed 1903 of the cluster simulation).
    /// </summary>
    [Test]
    public void Point01_OwnVoteNotDurable_DoesNotLeadWithAllOthers()
    {
        var cluster = new TestCluster(1, 3, 3);
        cluster.Inject(MakeRequest(MessageKind.TimeoutNow, 2, 1, term: 0));
        cluster.Inject(MakeRequest(MessageKind.VoteResponse, 2, 1, term: 1));
        cluster.Inject(MakeRequest(MessageKind.VoteResponse, 3, 1, term: 1));
        Assert.That(cluster[1].Core.Role, Is.EqualTo(RaftRole.Candidate));
        cluster.FinishWrite(cluster[1]);
        Assert.That(cluster[1].Core.Role, Is.EqualTo(RaftRole.Leader));
    }

    [Test]
    public void Vote_SecondCandidateOfTheTerm_IsRefused()
    {
        var cluster = new TestCluster(1, 3, 3);
        cluster.Inject(MakeRequest(MessageKind.Vote, 2, 1, term: 5));
        cluster.Inject(MakeRequest(MessageKind.Vote, 3, 1, term: 5));
        cluster.Inject(MakeRequest(MessageKind.Vote, 2, 1, term: 5));
        cluster.FinishWrite(cluster[1]);
        Assert.That(
            cluster.Take(MessageKind.VoteResponse).Select(each => (each.To.Value, each.Rejected)),
            Is.EqualTo(new[] { (2UL, false), (3UL, true), (2UL, false) }));
    }

    /// <summary>
    /// Raft paper, section 5.4.1: the log with the later last term wins, and with equal terms the longer one.
    /// </summary>
    [TestCase(1, 9, false)]
    [TestCase(2, 1, false)]
    [TestCase(2, 2, true)]
    [TestCase(3, 1, true)]
    public void Vote_CandidateWithLessLog_IsRefused(int lastTerm, int lastIndex, bool granted)
    {
        var cluster = new TestCluster(1, 3, 3);
        cluster.Inject(Appends.From(2, 1, term: 2, default, 2, 2));
        Message ask = MakeRequest(MessageKind.Vote, 3, 1, term: 9) with
        {
            Previous = new EntryId(new LogIndex(lastIndex), new Term(lastTerm)),
            Forced = true,
        };
        cluster.Inject(ask);
        cluster.FinishWrite(cluster[1]);
        cluster.FinishWrite(cluster[1]);
        Assert.That(cluster.Take(MessageKind.VoteResponse).Single().Rejected, Is.EqualTo(!granted));
    }

    [Test]
    public void Point19_IsolatedMember_DisturbsNobodyWhenItReturns()
    {
        var cluster = new TestCluster(7, 3, 3);
        TestMember leader = cluster.Elect();
        TestMember away = cluster.Members.First(member => member != leader);
        Term term = leader.Core.Term;
        cluster.Isolate(away.Id);
        TickAll(cluster, 100);
        cluster.Heal();
        TickAll(cluster, 100);
        Assert.That(cluster.Members.Select(member => member.Core.Term), Is.All.EqualTo(term));
        Assert.That(cluster.Leader, Is.EqualTo(leader));
    }

    [Test]
    public void Point19_LeaderWithoutQuorum_StepsDownWithinTwoElectionTimes()
    {
        var cluster = new TestCluster(7, 3, 3);
        TestMember leader = cluster.Elect();
        cluster.Isolate(leader.Id);
        for (int tick = 0; tick < 20; tick++)
        {
            cluster.Tick(leader);
        }

        Assert.That(leader.Core.Role, Is.Not.EqualTo(RaftRole.Leader));
    }

    /// <summary>
    /// The member receives only messages of an older term. Without its response, both would wait forever.
    /// </summary>
    [Test]
    public void Point20_MemberAtAHigherTerm_MakesTheLeaderStepDownOnce()
    {
        var cluster = new TestCluster(7, 3, 3);
        TestMember leader = cluster.Elect();
        TestMember stuck = cluster.Members.First(member => member != leader);
        Message request = MakeRequest(MessageKind.Vote, leader.Id.Value, stuck.Id.Value, term: 40);
        stuck.Core.Step(request with { Forced = true });
        cluster.Run(stuck);
        cluster.Settle();
        Assert.That(stuck.Core.Term, Is.EqualTo(new Term(40)));
        cluster.RunUntil(() => cluster.Leader is { } now && now.Core.Term.Value > 40
            && cluster.Members.TrueForAll(member => member.Core.Leader == now.Id));
    }

    [Test]
    public void Point21_ElectionTimeout_IsRandomEachTime()
    {
        var cluster = new TestCluster(3, 3, 3);
        cluster.Isolate(TestCluster.Id(1));
        var gaps = new HashSet<int>();
        int gap = 0;
        for (int tick = 0; tick < 400; tick++)
        {
            cluster.Tick(cluster[1]);
            gap++;
            if (cluster.Take(MessageKind.PreVote).Count > 0)
            {
                gaps.Add(gap);
                gap = 0;
            }
        }

        Assert.That(gaps, Has.Count.GreaterThan(3));
        Assert.That(gaps, Is.All.InRange(10, 19));
    }

    [Test]
    public void Point21_ReluctantMember_LeadsOnlyWhenNobodyElseDoes()
    {
        for (ulong seed = 1; seed <= 20; seed++)
        {
            var cluster = new TestCluster(
                seed, 3, 3, id => new RaftOptions { Self = id, ReluctanceTicks = id.Value == 1 ? 20 : 0 });
            Assert.That(cluster.Elect().Id.Value, Is.Not.EqualTo(1));
        }

        var pair = new TestCluster(1, 2, 2, id => new RaftOptions { Self = id, ReluctanceTicks = 20 });
        Assert.That(pair.Elect(), Is.Not.Null);
    }

    [Test]
    [Category("Long")]
    public void Point24_ClocksThatDrift_DoNotAffectSafety()
    {
        for (ulong seed = 1; seed <= 30; seed++)
        {
            var cluster = new TestCluster(seed, 3, 3);
            for (int tick = 0; tick < 300; tick++)
            {
                // The clock of the first member is nine times as fast as that of the last one.
                for (int number = 1; number <= 3; number++)
                {
                    if (tick % (number * number) == 0)
                    {
                        cluster.Tick(cluster[number]);
                    }
                }

                cluster.Leader?.Core.Propose(cluster.Leader.Core.Term, new byte[1], out _);
                cluster.Settle();
            }

            Assert.That(cluster.Checker.Committed, Has.Count.GreaterThan(50));
        }
    }

    /// <summary>
    /// Most clusters have a new leader before an election timeout has passed, whatever the random numbers are.
    /// </summary>
    [Test]
    public void EndedLeader_IsReplacedWithinAnElectionTime()
    {
        List<int> ticks = [];
        for (ulong seed = 1; seed <= 50; seed++)
        {
            var cluster = new TestCluster(seed, 3, 3);
            TestMember ended = cluster.Elect();
            ended.Crash(0);
            foreach (TestMember other in cluster.Members.Where(member => member != ended))
            {
                other.Core.ReportEnded(ended.Id);
            }

            ticks.Add(0);
            cluster.RunUntil(() => ++ticks[^1] > 0 && cluster.Leader is not null);
        }

        Assert.That(ticks.Count(each => each <= 10), Is.GreaterThan(45), string.Join(' ', ticks));
    }

    [Test]
    public void EndedLeader_ThatStillLeads_IsNotDisturbed()
    {
        for (ulong seed = 1; seed <= 50; seed++)
        {
            var cluster = new TestCluster(seed, 3, 3);
            TestMember leader = cluster.Elect();
            Term term = leader.Core.Term;
            TestMember mistaken = cluster.Members.First(member => member != leader);
            cluster.Cut(leader.Id, mistaken.Id);
            mistaken.Core.ReportEnded(leader.Id);
            TickAll(cluster, 30);
            cluster.Heal();
            TickAll(cluster, 30);
            Assert.That(cluster.Members.Select(member => member.Core.Term), Is.All.EqualTo(term));
            Assert.That(mistaken.Core.Leader, Is.EqualTo(leader.Id));
        }
    }

    private static void TickAll(TestCluster cluster, int ticks)
    {
        for (int tick = 0; tick < ticks; tick++)
        {
            cluster.Members.ForEach(cluster.Tick);
            cluster.Settle();
        }
    }

    private static Message MakeRequest(MessageKind kind, ulong from, ulong to, long term) =>
        new() { Kind = kind, From = new MemberId(from), To = new MemberId(to), Term = new Term(term) };
}
