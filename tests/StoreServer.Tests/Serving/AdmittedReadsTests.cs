using Keelson.Base.Codec;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>A response may turn out to be too large only while it is written.</summary>
internal sealed class AdmittedReadsTests
{
    [Test]
    public Task Read_AboveTheLimit_IsRefused() => AssertRefusedAsync(static () => null, "read it in pages");

    [Test]
    public Task Read_WithoutRoomInTheHeap_IsRefused() =>
        AssertRefusedAsync(static () => throw new InsufficientMemoryException(), "read it in pages");

    [Test]
    public Task Read_AboveTheLargestMessage_IsRefused() =>
        AssertRefusedAsync(static () => throw new MessageTooLargeException(3_000_000_000), "3000000000");

    private static async Task AssertRefusedAsync(Func<RpcStatus?> read, string reason)
    {
        var memory = new AdmissionGate(capacity: 64 << 20, waitingMax: 1);
        RpcStatus status = await new AdmittedReads(new ReadGates(memory)).ReadAsync(
            LocalCall.OfServer, keys: 1, static () => (RpcStatus.OK, new ResponseSize(1 << 20, IsExact: false)), read);
        Assert.That(status.Code, Is.EqualTo(StatusCode.ResourceExhausted));
        Assert.That(status.Message, Does.Contain(reason));
        Assert.That(memory.Free, Is.EqualTo(memory.Capacity));
    }
}
