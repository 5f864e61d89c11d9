using Keelson.Cluster;
using Keelson.Embedding.Tests.Cluster;
using Keelson.Embedding.Tests.Remote;
using Keelson.Extensions;
using Keelson.Remote;
using Keelson.Store;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>
/// Goal: caches and hubs leave a part of the quota to the program's own writes. Method: they write more than the quota
/// to a real store that nobody compacts.
/// </summary>
[TestFixture("replicated", Category = "Long")]
[TestFixture("keelson", Category = "Slow")]
[TestFixture("etcd", Category = "System")]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class QuotaTests(string kind) : IAsyncDisposable
{
    private const int QuotaBytes = 16 << 20;
    private const int Writes = 250;

    private static readonly string Value = new('x', 100_000);

    private readonly TestReplicas _replicas = new();
    private TestServers? _servers;
    private IAsyncDisposable? _opened;
    private IKeelsonStore _store = null!;

    [SetUp]
    public async Task StartAsync()
    {
        if (kind == "replicated")
        {
            KeelsonConnection connection =
                await KeelsonConnection.OpenAsync($"{_replicas.ConnectionStringOf(1, 0)};QuotaBytes={QuotaBytes}");
            (_opened, _store) = (connection, connection.Store);
            return;
        }

        _servers = new TestServers(kind, 1);
        await _servers.StartAsync($"--quota-backend-bytes={QuotaBytes}");
        var remote = new RemoteStore(_servers.Options);
        (_opened, _store) = (remote, remote);
    }

    public async ValueTask DisposeAsync()
    {
        if (_opened is not null)
        {
            await _opened.DisposeAsync();
        }

        await _replicas.DisposeAsync();
        _servers?.Dispose();
    }

    [Test]
    public async Task HybridCache_SetAgainAndAgain_StopsStoringUntilACompaction()
    {
        using CacheInstance one = new(_store), other = new(_store);
        for (int count = 0; count < Writes; count++)
        {
            await one.Cache.SetAsync("k", $"{count}{Value}");
        }

        await RequireRoomAsync();
        Assert.That(await other.GetAsync("k", "made"), Is.EqualTo("made"), "no earlier value stays");
        Assert.That(one.Log, Does.Contain("stores no entries").And.Contain($"{QuotaBytes}"));

        await _store.CompactAsync((await _store.PutAsync("later", "")).Revision, physical: true);
        using var timeout = new CancellationTokenSource(Patience.Limit);
        do
        {
            one.Time.Advance(TimeSpan.FromMilliseconds(200));
            await one.Cache.SetAsync("again", Value, cancellationToken: timeout.Token);
        }
        while (await _store.GetAsync("hybrid-cache/entry/again") is null);
    }

    [Test]
    public async Task DistributedCache_WithManyEntriesAtOnce_RefusesThoseThatItDoesNotStore()
    {
        await using ServiceProvider services =
            new ServiceCollection().AddSingleton(_store).AddDistributedKeelsonCache().BuildServiceProvider();
        IDistributedCache cache = services.GetRequiredService<IDistributedCache>();
        await cache.SetStringAsync("k", "old");

        Task[] sets = [.. Enumerable.Range(0, Writes).Select(number => cache.SetStringAsync($"{number}", Value))];
        await Assert.ThrowsAsync<StoreException>(() => Task.WhenAll(sets));

        await RequireRoomAsync();
        Assert.That(
            (await _store.RangeAsync(KeyRange.Prefix("cache/"))).Count,
            Is.InRange(10, 110).And.EqualTo(1 + sets.Count(static set => set.IsCompletedSuccessfully)));
        await Assert.ThrowsAsync<StoreException>(() => cache.SetAsync("k", new byte[QuotaBytes / 2]));
        Assert.That(await cache.GetAsync("k"), Is.Null, "no earlier value stays");
    }

    [Test]
    public async Task Backplane_WithMessageAfterMessage_RefusesThemAndKeepsItsClients()
    {
        await using HubInstance host = await HubInstance.StartAsync(_store);
        StoreException? refusal = await Assert.ThrowsAsync<StoreException>(async () =>
        {
            for (int count = 0; count < Writes; count++)
            {
                await host.Clients.All.SendAsync("Hear", Value);
            }
        });

        await RequireRoomAsync();
        Assert.That(refusal!.Error, Is.EqualTo(StoreError.NoSpace));
        Assert.That(refusal.Message, Does.Contain($"{QuotaBytes}").And.Contain("auto-compaction-retention"));
        HubListener listener = await host.ConnectAsync();
        await host.Clients.Client(listener.Id).SendAsync("Hear", "last");
        await listener.HearUntilAsync("last");
    }

    /// <summary>The program can write, and its history is whole.</summary>
    private async Task RequireRoomAsync()
    {
        for (int count = 0; count < 20; count++)
        {
            await _store.PutAsync($"orders/{count}", Value);
        }

        await _store.RangeAsync(new RangeQuery { Keys = KeyRange.All, Revision = 1 });
    }
}
