using System.Buffers;
using Keelson.Etcd;
using Keelson.Hosting.Stores;
using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.Hosting.Tests.Stores;

/// <summary>Goal: a master leaves although an election interrupts its removal.</summary>
public sealed class StoreMembersTests
{
    [Test]
    public Task Remove_InterruptedBeforeItTookEffect_IsRepeated() =>
        RemoveAsync(EtcdErrors.TimedOutLeaderFailure, RpcStatus.OK);

    [Test]
    public Task Remove_InterruptedAfterItTookEffect_Succeeds() =>
        RemoveAsync(EtcdErrors.TimedOutLeaderFailure, EtcdErrors.MemberNotFound);

    [Test]
    public Task Remove_OfAnUnknownMember_Fails() =>
        Assert.ThatAsync(() => RemoveAsync(EtcdErrors.MemberNotFound), Throws.InstanceOf<IOException>());

    private static async Task RemoveAsync(params RpcStatus[] responses)
    {
        string directory = Directory.CreateTempSubdirectory("keelson-members-").FullName;
        var left = new Queue<RpcStatus>(responses);
        var router = new Router();
        router.AddUnary("etcdserverpb.Cluster", "MemberRemove", new QueuedStatuses(left));
        try
        {
            await using var server = new RpcServer(
                new RpcServerOptions { Listen = [ListenAddress.Unix(StoreMembers.SocketIn(directory))] }, router);
            await server.StartAsync();
            using var members = new StoreMembers(directory, TimeProvider.System);
            await members.RemoveAsync(new Member { ID = 7 });
            Assert.That(left, Is.Empty);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private sealed class QueuedStatuses(Queue<RpcStatus> left) : IUnaryHandler
    {
        public bool IsBrief => true;

        public ValueTask<RpcStatus> HandleAsync(
            RpcCall call, ReadOnlyMemory<byte> request, IBufferWriter<byte> response) => new(left.Dequeue());
    }
}
