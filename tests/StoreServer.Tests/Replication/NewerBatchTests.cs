using Keelson.Base.Identity;
using Keelson.Raft.Log;
using Keelson.Raft.Messages;
using Keelson.Store;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>Goal: a member names what a newer program sent, and applies nothing that it does not understand.</summary>
internal sealed class NewerBatchTests
{
    [Test]
    public async Task Follower_OfANewerLeader_StopsAndSaysWhy()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        ReplicaMember old = cluster.Members.First(member => member != leader);
        cluster.Alters = message => message.Kind == MessageKind.Append && message.To == old.Id
            ? Raise(message)
            : message;
        Assert.That((await leader.PutAsync("a", "1")).Error, Is.EqualTo(StoreError.None));
        await cluster.Until(() => old.Engine.Failure is not null);
        Assert.That(old.Engine.Failure, Is.TypeOf<StoreVersionException>()
            .With.Message.Matches(
                $"^entry [0-9]+ of the log was written by a newer Keelson: format {FileFormat.Batch.Newest + 1}; "));
        Assert.That(old.Engine.State.Revision, Is.EqualTo(Revision.First));
    }

    [Test]
    public async Task Leader_OfANewerMember_RefusesItsBatchesAndSaysSoOnce()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        ReplicaMember newer = cluster.Members.First(member => member != leader);
        int forwarded = 0;
        cluster.Alters = message =>
        {
            bool isAltered = message.Kind == MessageKind.Forward && Interlocked.Increment(ref forwarded) <= 2;
            return isAltered ? Raise(message) : message;
        };
        Assert.That((await newer.PutAsync("a", "1")).Error, Is.EqualTo(StoreError.None), "when it is understood");
        Assert.That(forwarded, Is.GreaterThan(2));
        Assert.That(cluster.Members.Sum(static member => member.NewerPeers.Count), Is.EqualTo(1));
    }

    private static Message Raise(Message message) => message with
    {
        Entries = [.. message.Entries.Select(static entry => entry.Payload.IsEmpty || entry.Kind != EntryKind.Normal
            ? entry
            : entry with { Payload = Raise(entry.Payload) })],
    };

    private static byte[] Raise(ReadOnlyMemory<byte> batch)
    {
        byte[] bytes = batch.ToArray();
        bytes[BatchLayout.VersionOffset] = (byte)(FileFormat.Batch.Newest + 1);
        return bytes;
    }
}
