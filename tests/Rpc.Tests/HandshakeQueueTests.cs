using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Tests;

public sealed class HandshakeQueueTests
{
    [Test]
    public async Task Handshakes_ThatWait_BeginNewestFirst_WithoutTheExpired_AndDespiteASilentClient()
    {
        var queue = new HandshakeQueue(turns: 1);
        using var expiry = new CancellationTokenSource();
        TaskCompletionSource<Task[]> queued = new();
        List<int> begun = [];
        Task Begin(int client)
        {
            begun.Add(client);
            return Task.CompletedTask;
        }

        Task QueueOthersAndHang()
        {
            Task[] others = [.. Enumerable.Range(0, 3).Select(
                client => queue.RunAsync(() => Begin(client), client == 1 ? expiry.Token : default))];
            expiry.Cancel();
            queued.SetResult(others);
            return Task.Delay(Timeout.Infinite);
        }

        _ = queue.RunAsync(QueueOthersAndHang, default);
        await Task.WhenAny(Task.WhenAll(await queued.Task)).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.That(begun, Is.EqualTo([2, 0]));
    }
}
