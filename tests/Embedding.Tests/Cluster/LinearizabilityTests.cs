using Keelson.Cluster;
using Keelson.Embedding.Tests.Plugins;
using Keelson.Extensions;
using Keelson.Processes;
using Keelson.Store;
using Keelson.Wire;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Keelson.Embedding.Tests.Cluster;

/// <summary>Goal: a change that returned on one member has happened for the next call on any other.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class LinearizabilityTests : IDisposable
{
    private const string Missing = RegisterHistory.Missing;
    private const int Rounds = 6;
    private const int CallsPerRound = 60;

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    /// <summary>Makes one call, and returns what it saw and what it left.</summary>
    private delegate Task<(string? Saw, string? Left)> Use(
        ServiceProvider program, string key, string value, int choice);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>One test has all kinds of calls, because the election at a cluster's start takes longest.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task PublicCalls_OnThreeMembers_AreLinearizable()
    {
        Dictionary<string, Uri> addresses = "abc".ToDictionary(
            static name => $"{name}", static _ => new Uri($"http://127.0.0.1:{LoopbackPort.FindFree()}"));
        ClusterStore[] members = await Task.WhenAll(addresses.Keys.Select(name => ClusterStore.StartAsync(
            new() { Name = name, Directory = Path.Combine(_directory, name), Members = addresses })));
        // One program has wrapped its store, as for tracing.
        IKeelsonStore[] stores = [members[0].Store, members[1].Store, HookedStore.Create(members[2].Store, _ => { })];
        ServiceProvider[] programs = [.. stores.Select(StartProgram)];
        try
        {
            await Assert.MultipleAsync(async () =>
            {
                await CheckAsync(programs, "changes", ChangeAsync, clientsMax: 3);
                await CheckAsync(programs, "cache", UseCacheAsync, clientsMax: 3);
                await CheckAsync(programs, "settings", UseSettingAsync, clientsMax: 1);
                await CheckLocksAndPagesAsync(stores);
                CheckProtectionKeys(programs);
            });

            // A member that is cut off cannot know whether a session has ended.
            await Task.WhenAll(members[1..].Select(static member => member.DisposeAsync().AsTask()));
            using var patience = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
            await Assert.ThatAsync(
                () => programs[0].GetRequiredService<IDistributedCache>().GetAsync("cache0", patience.Token),
                Throws.InstanceOf<OperationCanceledException>());
        }
        finally
        {
            await Task.WhenAll(programs.Select(static program => program.DisposeAsync().AsTask()));
            await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
        }
    }

    private static ServiceProvider StartProgram(IKeelsonStore store)
    {
        var services = new ServiceCollection();
        services.AddSingleton(store).AddDistributedKeelsonCache().AddDataProtection().PersistKeysToKeelsonStore();
        services.AddSingleton(_ => new ConfigurationBuilder().AddKeelsonSettings(store).Build());
        return services.BuildServiceProvider();
    }

    private static async Task CheckAsync(ServiceProvider[] programs, string name, Use use, int clientsMax)
    {
        for (int round = 0; round < Rounds; round++)
        {
            var history = new RegisterHistory();
            int clients = 1 + (round % clientsMax);
            await Task.WhenAll(Enumerable.Range(0, clients).Select(client => Task.Run(async () =>
            {
                var random = new Random((round * clientsMax) + client);
                for (int call = 0; call < CallsPerRound / clients; call++)
                {
                    await history.RecordAsync(client, () => use(
                        programs[random.Next(programs.Length)], $"{name}{round}", $"{name}-{client}-{call}",
                        random.Next(6)));
                }
            })));
            history.AssertLinearizable();
        }
    }

    private static async Task<(string?, string?)> ChangeAsync(
        ServiceProvider program, string key, string value, int choice)
    {
        IKeelsonStore store = program.GetRequiredService<IKeelsonStore>();
        StoreCollection<string> values = store.GetCollection<string>("values/");
        string? saw = null;
        switch (choice)
        {
            case 0:
                await values.PutAsync(key, value);
                return (null, value);
            case 1 or 2:
                // The first deletes the key, and the second updates it if it exists.
                KeyValue? left = await store.ChangeAsync(values.KeyOf(key), found =>
                {
                    saw = found is null ? Missing : values.Read(found);
                    return choice == 1 || found is null ? (Bytes?)null : values.ValueOf(value);
                });
                return (saw, left is null ? Missing : value);
            case 3:
                try
                {
                    await values.ChangeAsync(key, found => throw new FormatException(found ?? Missing));
                }
                catch (FormatException refusal)
                {
                    saw = refusal.Message;
                }

                return (saw, null);
            default:
                saw = await values.GetOrCreateAsync(key, _ => new(value));
                return saw == value ? (Missing, value) : (saw, null);
        }
    }

    private static async Task<(string?, string?)> UseCacheAsync(
        ServiceProvider program, string key, string value, int choice)
    {
        IDistributedCache cache = program.GetRequiredService<IDistributedCache>();
        switch (choice)
        {
            case 0:
                await cache.SetStringAsync(
                    key, value, new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromHours(1) });
                return (null, value);
            case 1:
                cache.SetString(key, value);
                return (null, value);
            case 2:
                await cache.RemoveAsync(key);
                return (null, Missing);
            case 3:
                return (cache.GetString(key) ?? Missing, null);
            default:
                return (await cache.GetStringAsync(key) ?? Missing, null);
        }
    }

    private static async Task<(string?, string?)> UseSettingAsync(
        ServiceProvider program, string key, string value, int choice)
    {
        IConfigurationRoot settings = program.GetRequiredService<IConfigurationRoot>();
        if (choice < 3)
        {
            await program.GetRequiredService<IKeelsonStore>().PutAsync($"config/{key}", value);
            return (null, value);
        }

        settings.Reload();
        return (settings[key] ?? Missing, null);
    }

    private static async Task CheckLocksAndPagesAsync(IKeelsonStore[] stores)
    {
        var query = new RangeQuery { Keys = KeyRange.Prefix("pages/"), Limit = 1 };
        await stores[0].PutAsync("pages/first", "");
        for (int round = 0; round < CallsPerRound; round++)
        {
            (IKeelsonStore one, IKeelsonStore other) = (stores[round % 3], stores[(round + 1) % 3]);
            await one.PutAsync("pages/second", $"{round}");
            RangePage page = other.GetPage(query, one.GetPage(query).ContinuationToken);
            Assert.That($"{page.KeyValues[0].Value}", Is.EqualTo($"{round}"));

            await (await one.AcquireLockAsync("lock")).DisposeAsync();
            await using StoreLock? held = await other.TryAcquireLockAsync("lock");
            Assert.That(held, Is.Not.Null, "the lock was released");
        }
    }

    private static void CheckProtectionKeys(ServiceProvider[] programs)
    {
        IKeyManager[] rings = [.. programs.Select(static program => program.GetRequiredService<IKeyManager>())];
        for (int round = 0; round < CallsPerRound; round++)
        {
            rings[round % 3].CreateNewKey(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(90));
            Assert.That(rings[(round + 1) % 3].GetAllKeys(), Has.Count.EqualTo(round + 1));
        }
    }
}
