using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;

namespace Keelson.StoreServer.Tests.Repairs;

[Category("Long")]
internal sealed class ForcedStartTests
{
    [Test]
    public async Task Tokens_OfAMemberThatWasBehind_KeepRising()
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync();
        DiskMember behind = await cluster.FindAsync(isLeader: false);
        DiskMember leader = await cluster.FindAsync(isLeader: true);
        await behind.StopAsync();
        await TakeTokenAsync(leader, lease: 1);
        long lost = await TakeTokenAsync(leader, lease: 2);
        await Task.WhenAll(cluster.Members.Where(member => member != behind).Select(static each => each.StopAsync()));

        behind.Options = behind.Options with { ForceNewCluster = true };
        await behind.StartAsync();

        long first = await TakeTokenAsync(behind, lease: 3);
        Assert.That(first, Is.GreaterThan(lost));
        Assert.That(await TakeTokenAsync(behind, lease: 4), Is.EqualTo(first + 1), "only the first lock jumps");
    }

    /// <summary>Joins a lock's queue as etcd's clients do.</summary>
    private static async Task<long> TakeTokenAsync(DiskMember member, long lease)
    {
        IKeyValueStore store = member.Node.KeyValues!;
        await store.LeaseGrantAsync(new LeaseId(lease), ttlSeconds: 600, default);
        var put = new PutCommand(Encoding.UTF8.GetBytes($"lock/{lease:x}"), default) { Lease = new LeaseId(lease) };
        TxnReply? reply = (await store.TxnAsync(new() { Success = [new TxnOperation.Put(put)] }, default)).Value;
        return reply!.Header.Revision.Value;
    }
}
