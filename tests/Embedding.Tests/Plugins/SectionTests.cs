using Keelson.Cluster;
using Keelson.Extensions;
using Keelson.Processes;
using Keelson.Store;
using Keelson.Wire;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>Goal: a setting takes effect or is refused, whichever way the store was opened.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SectionTests : IDisposable
{
    private const string Servers = "Endpoints=http://a.invalid:2379";

    private readonly string _root = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    private string Embedded => $"Directory={_root}/store";

    private string Replica =>
        $"{Embedded};Replicas=1;Ordinal=0;Address=http://127.0.0.1{{n}}:{LoopbackPort.FindFree()}";

    private string Backup => $"ContinuousBackup:Directory={_root}/backup";

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Test]
    [RetryOnTakenPort]
    public async Task Backup_InTheSection_IsMade([Values("path", "line", "both", "replica", "opened")] string way)
    {
        await using (KeelsonConnection? opened =
            way == "opened" ? await KeelsonConnection.OpenAsync($"{Embedded};{Backup}") : null)
        {
            using IHost host = Build($"Store:{Backup}", services => way switch
            {
                "path" => services.AddKeelsonStore($"{_root}/store"),
                "line" => services.AddKeelson(Embedded),
                "both" => services.AddKeelson(Embedded).AddKeelsonStore(),
                "replica" => services.AddKeelson(Replica),
                _ => services.AddKeelson(opened!),
            });
            await host.StartAsync();
            await host.Services.GetRequiredService<IKeelsonStore>().PutAsync("key", "value");
            await host.StopAsync();
        }

        Assert.That(KeyValueStore.ListBackupSpans($"{_root}/backup"), Is.Not.Empty);
    }

    [Test]
    public async Task Backup_ThatCannotApply_IsRefused([Values] bool isRemote, [Values] bool addsExtensions)
    {
        await using KeelsonConnection opened = await KeelsonConnection.OpenAsync(Embedded);
        using IHost host = Build($"Store:{Backup}", services => (isRemote, addsExtensions) switch
        {
            (true, true) => services.AddKeelson(Servers).AddKeelsonStore(),
            (true, false) => services.AddKeelson(Servers),
            (false, true) => services.AddSingleton((KeyValueStore)opened.Store).AddKeelsonStore(),
            (false, false) => services.AddKeelson(opened),
        });
        await Assert.ThatAsync(
            () => host.StartAsync(),
            Throws.InvalidOperationException.With.Message.Contains("Store:ContinuousBackup:Directory to apply"));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task LocalAccess_InTheSection_Listens([Values("path", "section", "line", "replica")] string way)
    {
        using IHost host = Build($"Store:LocalAccess=read|Directory={_root}/store", services => way switch
        {
            "path" => services.AddKeelsonStore($"{_root}/store"),
            "section" => services.AddKeelsonStore(),
            "line" => services.AddKeelson(Embedded),
            _ => services.AddKeelson(Replica),
        });
        await host.StartAsync();
        await host.Services.GetRequiredService<IKeelsonStore>().PutAsync("key", "value");
        Assert.That(Directory.GetFiles($"{_root}/store/local-access"), Has.Length.EqualTo(1));
        await host.StopAsync();
    }

    [Test]
    public async Task LocalAccess_ThatCannotApply_IsRefused([Values] bool isRemote)
    {
        await using KeelsonConnection opened = await KeelsonConnection.OpenAsync(Embedded);
        using IHost host = Build(
            "Store:LocalAccess=Read",
            services => isRemote ? services.AddKeelson(Servers) : services.AddKeelson(opened));
        await Assert.ThatAsync(
            () => host.StartAsync(), Throws.InvalidOperationException.With.Message.Contains("LocalAccess to apply"));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task LocalAccess_OfAReplicaThatCannotListen_IsRefused_AndLeavesNoMember()
    {
        string replica = Replica;
        await (await KeelsonConnection.OpenAsync(replica)).DisposeAsync();
        await File.WriteAllTextAsync($"{_root}/store/local-access", "somebody's");
        await Assert.ThatAsync(
            () => KeelsonConnection.OpenAsync($"{replica};LocalAccess=Read"),
            Throws.TypeOf<IOException>().With.Message.Contains("for LocalAccess"));
        await using KeelsonConnection again = await KeelsonConnection.OpenAsync(replica);
    }

    [Test]
    public async Task LocalAccess_InTheSectionOfAStoreInMemory_IsWarnedOf()
    {
        using var logs = new RecordingLoggers();
        using IHost host = Build(
            "Store:LocalAccess=Read|InMemory=true",
            services => services.AddKeelsonStore().AddLogging(logging => logging.AddProvider(logs)));
        await host.StartAsync();
        await host.StopAsync();
        Assert.That(logs.Lines, Has.One.Contains("chosen otherwise: LocalAccess"));
    }

    [Test]
    public async Task MisspeltSetting_IsRefused()
    {
        using IHost host = Build("Store:Backup:Directory=x", services => services.AddKeelson(Replica));
        await Assert.ThatAsync(
            () => host.StartAsync(), Throws.Exception.With.Message.Contains("found Keelson:Store:Backup:Directory"));
    }

    [Test]
    public async Task Retention_OfTheStore_IsNotCutShortByTheHost([Values("Other=1", "HistoryRetention=1s")] string set)
    {
        using IHost host = Build(
            set, services => services.AddKeelson($"{Embedded};HistoryRetention=forever").AddKeelsonStore());
        await host.StartAsync();
        BackgroundService compactor = host.Services.GetServices<IHostedService>().OfType<BackgroundService>().Single();
        Assert.That(() => compactor.ExecuteTask!.IsCompletedSuccessfully, Is.True.After(30_000, 5));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Quota_OfAReplica_RefusesProgramAndClients_UntilThereIsRoom()
    {
        string clients = $"http://127.0.0.1:{LoopbackPort.FindFree()}";
        await using var replica = await KeelsonConnection.OpenAsync($"{Replica};Clients={clients};QuotaBytes=1MiB");
        await using var client = await KeelsonConnection.OpenAsync($"Endpoints={clients}");
        await replica.Store.PutAsync("large", new byte[1_200_000]);
        Assert.That(
            () => replica.Store.Put("a", "1"), Throws.Exception.With.Message.Contains("QuotaBytes is 1048576"));
        Assert.That(
            () => client.Store.Put("a", "1"), Throws.Exception.With.Property("Error").EqualTo(StoreError.NoSpace));

        await replica.Store.CompactAsync(replica.Store.Delete(KeyRange.All).Revision, physical: true);
        Assert.That(() => client.Store.Put("a", "1"), Throws.Nothing.After(60_000, 50));
    }

    private static IHost Build(string settings, Func<IServiceCollection, IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([.. settings.Split('|').Select(static each => $"--Keelson:{each}")]);
        add(builder.Services);
        return builder.Build();
    }
}
