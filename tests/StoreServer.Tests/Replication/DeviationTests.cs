using Keelson.Raft.Messages;
using Keelson.Store;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>Members that apply the same log with different results, as with damaged memory.</summary>
public sealed class DeviationTests
{
    [Test]
    public async Task State_OfOneFollowerDiffers_IsReplacedByTheOthers()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        ReplicaMember wrong = cluster.Members.First(member => member != leader);
        await RunAsync(cluster, leader, [wrong], [wrong]);
        Assert.That(await wrong.GetAsync("k"), Is.EqualTo("right"));
    }

    /// <summary>The state of the majority is correct, whichever member leads.</summary>
    [Test]
    public async Task State_OfTheLeaderDiffers_IsReplacedByTheOthers()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        await RunAsync(cluster, leader, [.. cluster.Members.Where(member => member != leader)], [leader]);
        Assert.That(await leader.GetAsync("k"), Is.EqualTo("wrong"));
    }

    private static async Task RunAsync(
        ReplicaCluster cluster, ReplicaMember leader, ReplicaMember[] damaged, ReplicaMember[] replaced)
    {
        // Who leads decides which members get the damaged entry.
        cluster.OnlyCandidate = leader;
        await leader.PutAsync("before", "1");
        await cluster.ConvergeAsync();
        cluster.Alters = message =>
            Array.Exists(damaged, member => member.Id == message.To) ? Damage(message) : message;
        Assert.That((await leader.PutAsync("k", "right")).Error, Is.EqualTo(StoreError.None));
        cluster.OnlyCandidate = null;
        await cluster.Until(() => Array.TrueForAll(replaced, member => member.Installations > 0));
        cluster.Alters = static message => message;
        ReplicaMember next = await cluster.LeaderAsync();
        Assert.That((await next.PutAsync("after", "1")).Error, Is.EqualTo(StoreError.None));
        await cluster.ConvergeAsync();
        Assert.That(
            cluster.Members.Where(member => member.Installations > 0),
            Is.EquivalentTo(replaced),
            "the other members keep their state");
    }

    private static Message Damage(Message message) => message with
    {
        Entries = [.. message.Entries.Select(entry => entry with { Payload = Damage(entry.Payload) })],
    };

    private static ReadOnlyMemory<byte> Damage(ReadOnlyMemory<byte> payload)
    {
        int position = payload.Span.IndexOf("right"u8);
        if (position < 0)
        {
            return payload;
        }

        byte[] damaged = payload.ToArray();
        "wrong"u8.CopyTo(damaged.AsSpan(position));
        return damaged;
    }
}
