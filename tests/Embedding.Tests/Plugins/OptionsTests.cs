using System.Reflection;
using Keelson.Extensions;
using Keelson.Store;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>A store with options, and with a host.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class OptionsTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Options_InConfiguration_AreTheStores()
    {
        await using ServiceProvider provider = Start(new()
        {
            ["Keelson:Directory"] = _directory,
            ["Keelson:HistoryRetention"] = "",
            ["Keelson:Store:TransactionOperationsMax"] = "1",
        });
        IKeelsonStore store = provider.GetRequiredService<IKeelsonStore>();
        var tooLarge = new Transaction { Then = [Operation.Put("a", "1"), Operation.Put("b", "1")] };
        Assert.That(
            async () => await store.TransactAsync(tooLarge),
            Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(StoreError.TooManyOperations));
        Assert.That(() => KeyValueStore.Open(_directory), Throws.TypeOf<StoreDiskException>(), "the store is there");
        KeelsonStoreOptions options = provider.GetRequiredService<IOptions<KeelsonStoreOptions>>().Value;
        Assert.That(options.HistoryRetention, Is.Null);
    }

    /// <summary>A setting that has no effect is found late.</summary>
    [Test]
    public async Task Options_OfTheStore_AreAllInConfiguration()
    {
        PropertyInfo[] simple =
        [
            .. typeof(StoreOptions).GetProperties().Where(static each => each.PropertyType.Namespace == "System"
                && !each.PropertyType.IsSubclassOf(typeof(Delegate))),
        ];
        Assert.That(simple, Has.Length.GreaterThan(10));
        foreach (PropertyInfo property in simple)
        {
            string value = property.PropertyType == typeof(int) || property.PropertyType == typeof(long)
                ? "7"
                : "00:00:07";
            await using ServiceProvider provider = Start(new() { [$"Keelson:Store:{property.Name}"] = value });
            KeelsonStoreOptions options = provider.GetRequiredService<IOptions<KeelsonStoreOptions>>().Value;
            Assert.That($"{property.GetValue(options.Store)}", Is.EqualTo(value), property.Name);
        }
    }

    [Test]
    public async Task Options_FromCode_WinOverConfiguration()
    {
        await using ServiceProvider provider = Start(
            new() { ["Keelson:Directory"] = "/proc/none" }, static options => options.InMemory = true);
        Assert.That(provider.GetRequiredService<KeyValueStore>().Revision.Value, Is.EqualTo(1));
    }

    [TestCase("Keelson:Store:HistoryFilesMax", "many", "Failed to convert configuration value 'many' at "
        + "'Keelson:Store:HistoryFilesMax': The input string 'many' was not in a correct format.")]
    [TestCase("Keelson:Directory", "", "Directory: expected a path such as ./data, found nothing")]
    [TestCase("Keelson:HistoryRetention", "0", "HistoryRetention: expected a positive duration, or nothing to "
        + "keep all revisions")]
    public async Task Options_ThatMakeNoSense_SayWhere(string name, string value, string message)
    {
        await using ServiceProvider provider = Start(new() { [name] = value });
        Assert.That(() => provider.GetRequiredService<IKeelsonStore>(), Throws.Exception.With.Message.EqualTo(message));
    }

    [Test]
    public async Task AddKeelsonStore_BesideAStoreThatIsOpen_UsesIt()
    {
        await using KeyValueStore store = KeyValueStore.OpenInMemory();
        await using (ServiceProvider provider = new ServiceCollection()
            .AddSingleton(store).AddKeelsonStore().BuildServiceProvider())
        {
            Assert.That(provider.GetRequiredService<IKeelsonStore>(), Is.SameAs(store));
        }

        Assert.That(() => store.Get("a"), Throws.Nothing, "it is not the container's to close");
    }

    [Test]
    public async Task Host_WithoutItsDirectory_DoesNotStart()
    {
        await using KeyValueStore other = KeyValueStore.Open(_directory);
        using IHost host = Build(options => options.Directory = _directory, TimeProvider.System);
        Assert.That(
            async () => await host.StartAsync(),
            Throws.TypeOf<StoreDiskException>().With.Property("IsInUse").True);
    }

    [Test]
    public async Task Host_Running_CompactsRevisionsThatAreOldEnough()
    {
        var time = new InstantTime();
        using IHost host = Build(
            static options => (options.InMemory, options.HistoryRetention) = (true, TimeSpan.FromHours(8)), time);
        IKeelsonStore store = host.Services.GetRequiredService<IKeelsonStore>();
        long old = (await store.PutAsync("a", "1")).Revision;
        await host.StartAsync();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (store.CompactRevision < old)
        {
            await Task.Delay(5, timeout.Token);
        }

        await host.StopAsync();
        Assert.That(time.Waits.Take(8), Is.All.EqualTo(TimeSpan.FromHours(1)));
    }

    [Test]
    public async Task Host_OfAProgramThatNeverRunsForLong_CompactsWhatEarlierRunsLeft()
    {
        var retention = TimeSpan.FromMilliseconds(50);
        long old;
        await using (KeyValueStore earlier = KeyValueStore.Open(_directory))
        {
            old = (await earlier.PutAsync("a", "1")).Revision;
            await Task.Delay(2 * retention);
            await earlier.PutAsync("a", "2");
        }

        using IHost host = Build(
            options => (options.Directory, options.HistoryRetention) = (_directory, retention), new VirtualTime());
        await host.StartAsync();
        IKeelsonStore store = host.Services.GetRequiredService<IKeelsonStore>();
        Assert.That(() => store.CompactRevision.Value, Is.GreaterThanOrEqualTo(old).After(30_000, 5));
        await host.StopAsync();
    }

    [Test]
    public async Task Host_ThatKeepsRevisionsForYears_LooksEachDay()
    {
        var time = new InstantTime();
        using IHost host = Build(
            static options => (options.InMemory, options.HistoryRetention) = (true, TimeSpan.FromDays(1000)), time);
        await host.StartAsync();
        Assert.That(() => time.Waits.Count, Is.GreaterThan(1).After(30_000, 5));
        await host.StopAsync();
        Assert.That(time.Waits, Is.All.EqualTo(TimeSpan.FromDays(1)));
    }

    private static ServiceProvider Start(
        Dictionary<string, string?> settings, Action<KeelsonStoreOptions>? configure = null) =>
        new ServiceCollection()
            .AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(settings).Build())
            .AddKeelsonStore(configure)
            .BuildServiceProvider();

    private static IHost Build(Action<KeelsonStoreOptions> configure, TimeProvider time)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(time).AddKeelsonStore(configure);
        return builder.Build();
    }
}
