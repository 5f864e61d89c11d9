using System.Collections.Concurrent;
using System.Diagnostics;
using Keelson.Extensions;
using Keelson.Store;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Keelson.Embedding.Tests.Contract;

// What is built on the interface.
public sealed partial class ContractTests
{
    [Test]
    public async Task Lock_WhoseKeyIsGone_TellsItsHolder([Values] bool isOverwritten)
    {
        await using StoreLock held = await _one.AcquireLockAsync("gone", new() { TimeToLive = TimeSpan.FromHours(1) });
        if (isOverwritten)
        {
            await _one.PutAsync(held.Key, "data");
        }
        else
        {
            await _one.DeleteAsync(KeyRange.Single(held.Key));
        }

        Assert.That((await _one.TransactAsync(new Transaction { When = [held.StillHeld] })).Succeeded, Is.False);
        Assert.That(() => held.Lost.IsCancellationRequested, Is.True.After(30_000, 5));
    }

    [Test]
    public async Task Lock_NamedLikeData_NeitherWaitsForItNorShowsInIt()
    {
        StoreCollection<string> orders = _one.GetCollection<string>("orders/");
        await using RenewedLease lease = await _one.GrantRenewedLeaseAsync(TimeSpan.FromMinutes(1));
        await orders.PutAsync("7/total", "12");
        await orders.PutAsync("7/1", "leased", new() { Lease = lease.Id });
        await orders.PutAsync($"{lease.Id.Value:x}", "an instance", new() { Lease = lease.Id });

        await using StoreLock? held = await _one.TryAcquireLockAsync(orders.KeyOf("7"));
        Assert.That(held, Is.Not.Null);
        Assert.That(await _one.TryAcquireLockAsync(orders.KeyOf("7")), Is.Null);
        Assert.That(await orders.EnumerateAsync().CountAsync(), Is.EqualTo(3));
        CollectionState<string> state = await orders.WatchAsync().FirstAsync();
        Assert.That((state.Items.Count, state.Unreadable.Count), Is.EqualTo((3, 0)));
    }

    [Test]
    public async Task Collection_ChangedByTwoPrograms_LosesNoChange()
    {
        await Task.WhenAll(Enumerable.Range(0, 20).Select(count => (count % 2 == 0 ? _one : _other)
            .GetCollection<int>("counts/").ChangeAsync("visits", static visits => visits + 1).AsTask()));

        Assert.That(await _one.GetCollection<int>("counts/").GetAsync("visits"), Is.EqualTo(20));
    }

    [Test]
    public async Task Enumeration_OfSmallAndThenLargeValues_HasAll()
    {
        int[] sizes = [.. Enumerable.Repeat(1, 300), .. Enumerable.Repeat(800_000, 6)];
        await _one.ImportAsync(
            sizes.Select(static (size, index) => new KeyValuePair<Bytes, Bytes>($"{index:D4}", new byte[size])));

        Assert.That(
            await _other.EnumerateAsync(KeyRange.All).Select(static found => found.Value.Length).ToArrayAsync(),
            Is.EqualTo(sizes));
    }

    [Test]
    public async Task Leadership_PassesToTheNextProgram_WhenTheLockIsReleased()
    {
        StoreLock held = await _one.AcquireLockAsync("leader", new() { Holder = "one" });
        Assert.That(await _other.TryAcquireLockAsync("leader"), Is.Null);
        Task leading = _other.RunAsLeaderAsync("leader", async (next, cancellation) =>
        {
            Assert.That(next.FencingToken, Is.GreaterThan(held.FencingToken));
            TransactionResult old = await _other.TransactAsync(new() { When = [held.StillHeld] }, cancellation);
            Assert.That(old.Succeeded, Is.False);
        });
        await Patience.UntilAsync(() => _one.Range(KeyRange.All).Count == 2);
        Assert.That($"{(await _other.GetLockHolderAsync("leader"))?.Value}", Is.EqualTo("one"));

        await held.DisposeAsync();
        await leading.WaitAsync(Patience.Limit);
    }

    [Test]
    public async Task CollectionWatch_BehindACompaction_ReturnsTheDifference()
    {
        StoreCollection<int> numbers = _one.GetCollection<int>("numbers/");
        await numbers.PutAsync("kept", 1);
        await numbers.PutAsync("deleted", 2);
        await using IAsyncEnumerator<CollectionState<int>> states = numbers.WatchAsync().GetAsyncEnumerator();
        CollectionState<int> first = await states.NextAsync();

        await _other.DeleteAsync("numbers/deleted");
        await _other.PutAsync("numbers/bad", "no number");
        await _one.CompactAsync((await numbers.PutAsync("added", 3)).Revision);
        CollectionState<int> second = first;
        HashSet<Bytes> changed = [];
        while (!changed.Contains("added"))
        {
            second = await states.NextAsync();
            changed.UnionWith(second.Changed);
        }

        await numbers.PutAsync("bad", 4);
        CollectionState<int> third = await states.NextAsync();

        Assert.That(first.Items.Values, Is.EqualTo([2, 1]));
        Assert.That(second.Items.Values, Is.EqualTo([3, 1]));
        Assert.That(changed.Select(static key => $"{key}"), Is.EquivalentTo(["deleted", "bad", "added"]));
        Assert.That(second.Unreadable["bad"].Message, Does.StartWith("numbers/bad"));
        Assert.That(third is { Items.Count: 3, Changed.Count: 1, Unreadable.Count: 0 });
    }

    [Test]
    public async Task CacheSettingsAndHealth_WorkAcrossPrograms()
    {
        await using ServiceProvider one = StartProgram(_one), other = StartProgram(_other);
        IDistributedCache cache = other.GetRequiredService<IDistributedCache>();
        IConfigurationRoot settings = other.GetRequiredService<IConfigurationRoot>();

        await one.GetRequiredService<IDistributedCache>().SetStringAsync(
            "session", "open", new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromHours(1) });
        Assert.That(await cache.GetStringAsync("session"), Is.EqualTo("open"));
        await one.GetRequiredService<IDistributedCache>().RemoveAsync("session");
        Assert.That(cache.GetString("session"), Is.Null);
        await _one.PutAsync("config/Mail/Host", "harbour");
        await Patience.UntilAsync(() => settings["Mail:Host"] == "harbour");
        HealthReport health = await one.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.That(health.Status, Is.EqualTo(HealthStatus.Healthy));
    }

    [Test]
    public async Task Calls_WithAListener_AreSpansOfTheCallersTrace()
    {
        using Activity request = new Activity("request").Start();
        ConcurrentQueue<string> spans = [];
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Keelson.Store",
            Sample = (ref _) => Activity.Current == request ? ActivitySamplingResult.AllData : default,
            ActivityStopped = span =>
            {
                if (span.Parent == request)
                {
                    spans.Enqueue($"{span.DisplayName} {span.Status} {span.GetTagItem("error.type")}");
                }
            },
        };
        ActivitySource.AddActivityListener(listener);

        await _one.PutAsync("k", "v");
        await _one.GetAsync("k");
        _one.Get("k");
        await Patience.ErrorOfAsync(async () => await _one.RevokeLeaseAsync(new(404)));

        Assert.That(
            spans, Is.EqualTo(["Put Unset ", "Range Unset ", "Range Unset ", "LeaseRevoke Error LeaseNotFound"]));
    }

    private static ServiceProvider StartProgram(IKeelsonStore store)
    {
        var services = new ServiceCollection();
        services.AddLogging().AddSingleton(store).AddDistributedKeelsonCache().AddHealthChecks().AddKeelsonStoreCheck();
        services.AddSingleton(_ => new ConfigurationBuilder().AddKeelsonSettings(store).Build());
        return services.BuildServiceProvider();
    }
}
