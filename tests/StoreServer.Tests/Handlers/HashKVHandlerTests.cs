using Google.Protobuf;
using Keelson.Etcd;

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

        (uint, long) before = await HashAsync(4);
        (uint, long) later = await HashAsync(5);
        await node.CallAsync(
            "/etcdserverpb.KV/Compact",
            new CompactionRequest { Revision = 4, Physical = true },
            CompactionResponse.Parser);
        Assert.That(await HashAsync(4), Is.EqualTo(before));
        Assert.That(await HashAsync(5), Is.Not.EqualTo(later), "other revisions are hashed anew, as in etcd");

        async Task<(uint Hash, long Compacted)> HashAsync(long revision)
        {
            HashKVResponse response = await node.CallAsync(
                "/etcdserverpb.Maintenance/HashKV", new HashKVRequest { Revision = revision }, HashKVResponse.Parser);
            return (response.Hash, response.CompactRevision);
        }
    }
}
