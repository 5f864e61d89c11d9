using Keelson.Base.Codec;
using Keelson.Raft.Messages;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

public sealed class ReplicaTests
{
    [Test]
    public async Task Put_SingleMember_IsCommittedAlone()
    {
        await using var cluster = new ReplicaCluster(1);
        ReplicaMember member = cluster.Members[0];
        RequestOutcome outcome = await member.PutAsync("a", "1");
        Assert.That(outcome.Error, Is.EqualTo(StoreError.None));
        Assert.That(await member.GetAsync("a"), Is.EqualTo("1"));
    }

    [Test]
    public async Task Restart_SingleMember_HasEverythingAndContinues()
    {
        await using var cluster = new ReplicaCluster(1);
        ReplicaMember member = cluster.Members[0];
        await member.PutAsync("a", "1");
        await member.StopAsync();
        cluster.Start(member);
        Assert.That(await member.GetAsync("a"), Is.EqualTo("1"));
        await member.PutAsync("b", "2");
        Assert.That(await member.GetAsync("b"), Is.EqualTo("2"));
    }

    /// <summary>So it is while another member's state takes the place of this one's.</summary>
    [Test]
    public async Task Requests_AfterTheMembersLoopsHaveEnded_DoNotWait()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        Replica replica = leader.Served.Replica;
        await leader.StopAsync();
        Task<StoreError> read = replica.ReadAsync().AsTask();
        Task<LeaderView?> look = replica.Changes.GetLeaderViewAsync();
        Task<bool> handOver = replica.TransferLeadershipAsync(default, TimeProvider.System);
        await cluster.Until(() => read.IsCompleted && look.IsCompleted && handOver.IsCompleted);
        Assert.That(await read, Is.EqualTo(StoreError.Stopped));
        Assert.That(await look, Is.Null);
        Assert.That(await handOver, Is.False);
    }

    /// <summary>
    /// Only a batch closes the segment that has the garbage. Followers once waited for somebody's next write.
    /// </summary>
    [Test]
    public async Task Reclaim_OnAFollowerWhileNobodyWrites_FreesSpace()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        for (int number = 0; number < 40; number++)
        {
            await leader.PutAsync("key", new string('v', 100_000));
        }

        var compaction = new ProtoBuffer();
        RequestEncoder.Compaction(compaction, leader.Engine.State.Revision.Value, physical: false);
        await leader.Engine.ProposeAsync(RequestKind.Compact, compaction.WrittenMemory, null);
        await cluster.ConvergeAsync();
        ReplicaMember follower = cluster.Members.First(member => member != leader);
        await follower.Engine.WaitUntilTrimmedAsync(follower.Engine.State.Revision, default);
        follower.Engine.StartReclaim();
        await cluster.Until(() => follower.Engine.BytesOnDisk < 1_000_000);
    }

    [Test]
    public async Task Put_EveryMember_IsSeenByEveryOther()
    {
        await using var cluster = new ReplicaCluster(3);
        foreach (ReplicaMember member in cluster.Members)
        {
            Assert.That((await member.PutAsync("by", member.Id.ToString())).Error, Is.EqualTo(StoreError.None));
            foreach (ReplicaMember reader in cluster.Members)
            {
                Assert.That(await reader.GetAsync("by"), Is.EqualTo(member.Id.ToString()));
            }
        }

        await cluster.ConvergeAsync();
    }

    [Test]
    public async Task Put_LeaderStops_IsCarriedOutByTheNext()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        ReplicaMember other = cluster.Members.First(member => member != leader);
        await other.PutAsync("a", "1");
        await cluster.ConvergeAsync();
        cluster.Isolate(leader);
        // The put first goes to a leader without a majority, and then to the next one. It takes place once and without
        // an error.
        Task<RequestOutcome> put = other.PutAsync("a", "2");
        await cluster.ElectSuccessorAsync(leader);
        RequestOutcome outcome = await put;
        Assert.That(outcome.Error, Is.EqualTo(StoreError.None));
        Assert.That(outcome.Revision.Value, Is.EqualTo(3));
        Assert.That(await other.GetAsync("a"), Is.EqualTo("2"));
        Assert.That(leader.ReadLocal("a"), Is.EqualTo("1"));
        cluster.Heal();
        Assert.That(await leader.GetAsync("a"), Is.EqualTo("2"));
        await cluster.ConvergeAsync();
    }

    [Test]
    public async Task Put_LeaderCutOffWithIt_IsCarriedOutOnceItIsBack()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        await leader.PutAsync("a", "1");
        await cluster.ConvergeAsync();
        cluster.Isolate(leader);
        Task<RequestOutcome> lonely = leader.PutAsync("b", "old leader's");
        ReplicaMember next = await cluster.ElectSuccessorAsync(leader);
        await next.PutAsync("a", "2");
        Assert.That(lonely.IsCompleted, Is.False);
        cluster.Heal();
        Assert.That((await lonely).Error, Is.EqualTo(StoreError.None));
        Assert.That(await next.GetAsync("b"), Is.EqualTo("old leader's"));
        await cluster.ConvergeAsync();
    }

    [Test]
    public async Task Restart_EachMemberInTurn_NoPutFails()
    {
        await using var cluster = new ReplicaCluster(3, isQuick: true);
        int puts = 0;
        foreach (ReplicaMember member in cluster.Members)
        {
            ReplicaMember[] others = [.. cluster.Members.Where(each => each != member)];
            await member.StopAsync();
            for (int number = 0; number < 20; number++)
            {
                Assert.That(
                    (await others[number % 2].PutAsync($"k{puts++}", "v")).Error, Is.EqualTo(StoreError.None));
            }

            cluster.Start(member);
            await cluster.ConvergeAsync();
        }

        Assert.That(cluster.Members[0].Engine.State.Revision.Value, Is.EqualTo(1 + puts));
    }

    [Test]
    public async Task Get_IsolatedLeader_IsNotAnswered()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        await leader.PutAsync("a", "1");
        await cluster.ConvergeAsync();
        cluster.Isolate(leader);
        Task<string?> read = leader.GetAsync("a");
        ReplicaMember next = await cluster.ElectSuccessorAsync(leader);
        await next.PutAsync("a", "2");
        Assert.That(read.IsCompleted, Is.False);
        cluster.Heal();
        Assert.That(await read, Is.EqualTo("2"));
    }

    /// <summary>The leader does not change, so only repeating the message can help.</summary>
    [Test]
    public async Task Put_ForwardedAndLost_TakesPlaceOnce()
    {
        await using var cluster = new ReplicaCluster(3, isQuick: true);
        ReplicaMember leader = await cluster.LeaderAsync();
        cluster.OnlyCandidate = leader;
        ReplicaMember other = cluster.Members.First(member => member != leader);
        int forwards = 0;
        cluster.Loses = message =>
            message.Kind == MessageKind.Forward && Interlocked.Increment(ref forwards) % 3 != 0;
        for (int number = 0; number < 10; number++)
        {
            Assert.That((await other.PutAsync("k", $"{number}")).Revision.Value, Is.EqualTo(2 + number));
        }

        // A batch whose commit is slow is forwarded again, too. The revisions show that this does no harm.
        Assert.That(forwards, Is.AtLeast(30));
        await cluster.ConvergeAsync();
    }

    [Test]
    public async Task HandOver_ToAnyone_LosesNoPutAndNeedsNoElectionTime()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        Task<RequestOutcome>[] puts =
            [.. Enumerable.Range(0, 200).Select(number => leader.PutAsync($"k{number}", "v"))];
        Assert.That(await leader.TransferLeadershipAsync(default), Is.True);
        Assert.That(leader.IsLeader, Is.False);
        RequestOutcome[] outcomes = await Task.WhenAll(puts);
        Assert.That(outcomes.Select(outcome => outcome.Error), Is.All.EqualTo(StoreError.None));
        Assert.That(outcomes.Select(outcome => outcome.Revision).Distinct().Count(), Is.EqualTo(200));
        Assert.That((await leader.PutAsync("after", "v")).Error, Is.EqualTo(StoreError.None));
    }

    [Test]
    public async Task HandOver_ToAGivenMember_MakesItTheLeader()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        ReplicaMember target = cluster.Members.Last(member => member != leader);
        Assert.That(await leader.TransferLeadershipAsync(target.Id), Is.True);
        Assert.That(await cluster.LeaderAsync(), Is.SameAs(target));
        Assert.That(await leader.TransferLeadershipAsync(target.Id), Is.False, "the member does not lead any more");
    }

    [Test]
    public async Task HandOver_ToAnIsolatedMember_IsAborted()
    {
        await using var cluster = new ReplicaCluster(3, isQuick: true);
        ReplicaMember leader = await cluster.LeaderAsync();
        cluster.OnlyCandidate = leader;
        ReplicaMember target = cluster.Members.First(member => member != leader);
        cluster.Isolate(target);
        await leader.PutAsync("a", "1");
        Assert.That(await leader.TransferLeadershipAsync(target.Id), Is.False);
        Assert.That((await leader.PutAsync("a", "2")).Error, Is.EqualTo(StoreError.None));
    }

    // Seed 22 of the simulation with users: a leader with a rotten history could not bring another member up to date.
    [Test]
    public async Task GiveWay_MakesTheOneThatIsUpToDateTheLeader()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        ReplicaMember[] others = [.. cluster.Members.Where(member => member != leader)];
        await cluster.ConvergeAsync();
        cluster.Isolate(others[0]);
        Assert.That((await leader.PutAsync("a", "1")).Error, Is.EqualTo(StoreError.None));
        leader.Served.Replica.YieldLeadership();
        await cluster.Until(() => others[1].IsLeader);
        cluster.Heal();
        await cluster.ConvergeAsync();
    }

    [Test]
    public async Task Get_LeadersResponseLost_IsRequestedAgain()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        ReplicaMember other = cluster.Members.First(member => member != leader);
        await leader.PutAsync("k", "v");
        int lost = 0;
        cluster.Loses = message =>
            message.Kind == MessageKind.ReadIndexResponse && Interlocked.Increment(ref lost) <= 2;
        Assert.That(await other.GetAsync("k"), Is.EqualTo("v"));
        // A response that takes longer than a heartbeat is requested again, too.
        Assert.That(lost, Is.AtLeast(3));
    }

    [Test]
    public async Task Puts_ManyAtOnceOnAllMembers_AllTakePlaceOnce()
    {
        await using var cluster = new ReplicaCluster(3);
        await cluster.LeaderAsync();
        RequestOutcome[] outcomes = await Task.WhenAll(
            Enumerable.Range(0, 3000).Select(number => cluster.Members[number % 3].PutAsync($"k{number}", "v")));
        Assert.That(outcomes.Select(outcome => outcome.Error), Is.All.EqualTo(StoreError.None));
        Assert.That(outcomes.Select(outcome => outcome.Revision).Distinct().Count(), Is.EqualTo(3000));
        await cluster.ConvergeAsync();
    }
}
