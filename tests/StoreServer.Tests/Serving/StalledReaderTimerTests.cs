using Keelson.Rpc;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>Nobody keeps a turn by reading nothing.</summary>
internal sealed class StalledReaderTimerTests
{
    [Test]
    public async Task Call_WhoseClientReadsNothing_Ends()
    {
        var call = new StreamCall();
        await using var watch = new StalledReaderTimer(call, TimeSpan.FromMilliseconds(60));
        watch.Reset();
        RpcStatus reason = await call.Reason.Task.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.That(
            reason,
            Is.EqualTo(new RpcStatus(StatusCode.DeadlineExceeded, "the client read nothing for 00:00:00.0600000")));
    }

    private sealed class StreamCall : RpcCall
    {
        public TaskCompletionSource<RpcStatus> Reason { get; } = new();

        public override string Method => "";

        public override string Peer => "";

        public override CancellationToken CancellationToken => default;

        public override TimeSpan? TimeLeft => null;

        public override RpcStatus CancellationStatus => RpcStatus.Canceled;

        public override string? GetMetadata(string key) => null;

        public override void Cancel(RpcStatus reason) => Reason.TrySetResult(reason);
    }
}
