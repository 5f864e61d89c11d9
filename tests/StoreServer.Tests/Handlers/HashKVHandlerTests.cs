using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Processes;

namespace Keelson.StoreServer.Tests.Handlers;

internal sealed class HashKVHandlerTests
{
    [Test]
    public async Task Hash_OfARevision_IsTheSameAfterACompactionThere()
    {
        await using TestNode node = await TestNode.StartAsync();
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("a") };
        for (int count = 0; count < 5; count++)
        {
            await node.CallAsync("/etcdserverpb.KV/Put", put, PutResponse.Parser);
        }

        (uint, long) before = await HashAsync(node, 4);
        (uint, long) later = await HashAsync(node, 5);
        await node.CallAsync(
            "/etcdserverpb.KV/Compact",
            new CompactionRequest { Revision = 4, Physical = true },
            CompactionResponse.Parser);
        Assert.That(await HashAsync(node, 4), Is.EqualTo(before));
        Assert.That(await HashAsync(node, 5), Is.Not.EqualTo(later), "other revisions are hashed anew, as in etcd");
    }

    [Test]
    [Category("Long")]
    public async Task Hash_OfTheCompactRevision_IsTheSameOnAllMembers_WhoeverWasAskedBefore()
    {
        string[] urls = [.. Enumerable.Range(0, 2).Select(static _ => $"http://127.0.0.1:{LoopbackPort.FindFree()}")];
        TestNode[] nodes = await Task.WhenAll(urls.Select((url, index) => Task.Run(() => TestNode.StartAsync(
            "--name", $"m{index}", "--listen-peer-urls", url, "--initial-advertise-peer-urls", url,
            "--initial-cluster", $"m0={urls[0]},m1={urls[1]}"))));
        await using TestNode one = nodes[0];
        await using TestNode other = nodes[1];
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("a") };
        for (int count = 0; count < 8; count++)
        {
            await one.CallAsync("/etcdserverpb.KV/Put", put, PutResponse.Parser);
        }

        await HashAsync(one, 4);
        await CompactAsync(4);
        Assert.That(await HashAsync(one, 4), Is.EqualTo(await HashAsync(other, 4)));

        (uint, long)[] before = [await HashAsync(one, 7), await HashAsync(other, 7)];
        await CompactAsync(7);
        (uint, long)[] after = [await HashAsync(one, 7), await HashAsync(other, 7)];
        Assert.That(after, Is.EqualTo(before));

        async Task CompactAsync(long revision)
        {
            await one.CallAsync(
                "/etcdserverpb.KV/Compact", new CompactionRequest { Revision = revision }, CompactionResponse.Parser);
            // The other member answers a write only after it has applied the compaction.
            await other.CallAsync("/etcdserverpb.KV/Put", put, PutResponse.Parser);
        }
    }

    private static async Task<(uint Hash, long Compacted)> HashAsync(TestNode node, long revision)
    {
        HashKVResponse response = await node.CallAsync(
            "/etcdserverpb.Maintenance/HashKV", new HashKVRequest { Revision = revision }, HashKVResponse.Parser);
        return (response.Hash, response.CompactRevision);
    }
}
