using Keelson.Embedding.Tests.Cluster;
using Keelson.Remote;
using Keelson.Store;
using Keelson.Wire;

namespace Keelson.Embedding.Tests;

/// <summary>Goal: a watch that exceeds the memory for watches fails with an error that callers can retry.</summary>
public sealed class WatchLimitTests
{
    [Test]
    [RetryOnTakenPort]
    public async Task Watch_BeyondTheLimit_FailsAsTooManyRequests([Values] bool isRemote)
    {
        // Watches get 16 MiB, and each of these takes 2 MB.
        await using var replicas = new TestReplicas { Options = new StoreOptions().Within(64 << 20) };
        await replicas.StartAsync(1);
        await using var remote = new RemoteStore(new() { Endpoints = [replicas.ClientsOf(0)] });
        IKeelsonStore store = isRemote ? remote : replicas[0].Store;
        using var ending = new CancellationTokenSource(Patience.Limit);
        string key = new('k', 1_000_000);
        Task[] watches =
        [
            .. Enumerable.Range(0, 9).Select(number =>
                store.WatchAsync(key + number, cancellation: ending.Token).FirstAsync(ending.Token).AsTask()),
        ];

        Task refused = await Task.WhenAny(watches);
        await ending.CancelAsync();
        await Task.WhenAny(Task.WhenAll(watches));

        await Assert.ThatAsync(
            () => refused,
            Throws.Exception.With.Property("Error").EqualTo(StoreError.TooManyRequests)
                .And.Message.Contains("too many watches"));
    }
}
