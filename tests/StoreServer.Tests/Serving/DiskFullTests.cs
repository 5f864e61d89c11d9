using System.Security.Cryptography;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>Goal: on a small file system, the store refuses puts in time to free space.</summary>
[Category("System")]
internal sealed class DiskFullTests
{
    private const int FileSystemMebibytes = 768;
    private const int ValueBytes = 1 << 20;

    /// <summary>A timeout would look like free disk space, so the limit is exceeded only by a hang.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    [Test]
    public async Task Disk_Filled_RefusesPuts_AndTakesThemAgainAfterCompaction()
    {
        using SmallFileSystem? small = SmallFileSystem.TryMount(FileSystemMebibytes);
        if (small is null)
        {
            Assert.Ignore("mounting a small file system needs root");
        }

        // The server waits for a result for 5 s and two election timeouts (etcd 3.5, ReqTimeout). This uses the longest
        // ones.
        await using TestNode node = await TestNode.StartInAsync(
            Path.Combine(small!.Path, "data"), "--election-timeout=50000");
        RpcStatus status = RpcStatus.OK;
        int stored = 0;
        for (; stored < FileSystemMebibytes && status.IsOK; stored++)
        {
            status = await PutAsync(node, stored % 10);
        }

        Assert.That(status, Is.EqualTo(EtcdErrors.NoSpace), $"after {stored} puts");
        var delete = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8("key-0") };
        DeleteRangeResponse deleted = await node.CallAsync(
            "/etcdserverpb.KV/DeleteRange", delete, DeleteRangeResponse.Parser);
        await node.CallAsync(
            "/etcdserverpb.KV/Compact",
            new CompactionRequest { Revision = deleted.Header.Revision },
            CompactionResponse.Parser);

        // Space is freed in the background.
        using var deadline = new CancellationTokenSource(TimeLimit);
        for (int fitting = 0; fitting < 20; await Task.Delay(20))
        {
            Assert.That(deadline.IsCancellationRequested, Is.False, status.ToString());
            status = await PutAsync(node, 1);
            fitting += status.IsOK ? 1 : 0;
        }
    }

    private static Task<RpcStatus> PutAsync(TestNode node, int key)
    {
        var put = new PutRequest
        {
            Key = ByteString.CopyFromUtf8($"key-{key}"),
            Value = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(ValueBytes)),
        };
        return node.SendBytesAsync("/etcdserverpb.KV/Put", put.ToByteArray(), TimeLimit);
    }
}
