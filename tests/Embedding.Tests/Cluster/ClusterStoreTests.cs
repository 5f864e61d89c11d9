using System.Net;
using System.Net.Sockets;
using Keelson.Cluster;
using Keelson.Extensions;
using Keelson.Processes;
using Keelson.Store;
using Keelson.Wire;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Keelson.Embedding.Tests.Cluster;

/// <summary>Goal: three programs hold one store, and go on when one of them ends.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ClusterStoreTests : IDisposable
{
    private static readonly string[] Names = ["a", "b", "c"];

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
    private readonly Dictionary<string, Uri> _members = Names.ToDictionary(
        static name => name, static _ => new Uri($"http://127.0.0.1:{LoopbackPort.FindFree()}"));

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    [RetryOnTakenPort]
    public async Task Member_Ends_OthersGoOnAndItCatchesUp()
    {
        ClusterStore[] members = await Task.WhenAll(Names.Select(StartAsync));
        await members[0].Store.PutAsync("first", "1");
        await members[1].SynchronizeAsync();
        Assert.That(members[1].Store.Get("first")?.Value.ToString(), Is.EqualTo("1"));
        Assert.That(members.Count(static member => member.IsLeader), Is.EqualTo(1));

        int leader = Array.FindIndex(members, static member => member.IsLeader);
        await members[leader].DisposeAsync();
        ClusterStore other = members[(leader + 1) % members.Length];
        await other.Store.PutAsync("second", "2");
        Assert.That(other.Store.Get("second")?.Value.ToString(), Is.EqualTo("2"), "a program sees its own writes");

        members[leader] = await StartAsync(Names[leader]);
        await members[leader].SynchronizeAsync();
        Assert.That(members[leader].Store.Range(KeyRange.All).Count, Is.EqualTo(2));
        await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Host_WhoseOtherServiceFails_LeavesTheMemberFree()
    {
        ClusterStoreOptions options = Alone();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddKeelsonCluster(options).AddHostedService<BrokenService>();
        using (IHost host = builder.Build())
        {
            Assert.That(async () => await host.StartAsync(), Throws.InvalidOperationException);
        }

        await using ClusterStore again = await ClusterStore.StartAsync(options);
        Assert.That(again.IsLeader, Is.True);
    }

    /// <summary>A host makes all of its services before it starts the first one.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task Host_WhoseServicesNeedTheStore_Starts()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHostedService<Greeter>();
        builder.Services.AddDataProtection().PersistKeysToKeelsonStore();
        builder.Services.AddKeelsonStore();
        builder.Services.AddKeelsonCluster(Alone());
        using IHost host = builder.Build();
        await host.StartAsync();
        IKeelsonStore store = host.Services.GetRequiredService<IKeelsonStore>();
        Assert.That($"{store.Get("greeting")?.Value}", Is.EqualTo("hello"));
        Assert.That(store.Range(KeyRange.Prefix("data-protection/")).Count, Is.EqualTo(1));
        Assert.That(store.Revision, Is.EqualTo(host.Services.GetRequiredService<ClusterStore>().Store.Revision));
        await host.StopAsync();
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Host_WhoseMemberKeepsLostWrites_IsDegraded()
    {
        ClusterStoreOptions options = Alone();
        Directory.CreateDirectory(Path.Combine(options.Directory, "lost-writes-1"));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddKeelsonCluster(options).AddHealthChecks().AddKeelsonStoreCheck();
        using IHost host = builder.Build();
        await host.StartAsync();
        HealthReport report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        await host.StopAsync();

        Assert.That(report.Status, Is.EqualTo(HealthStatus.Degraded));
        Assert.That(report.Entries["keelson"].Description, Does.Match("lost-writes-1.*--serve.*acknowledge-loss"));
    }

    /// <summary>The first run fails, so this passes only if tests do choose other ports.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task Member_WhosePortWasTaken_StartsInTheNextRun()
    {
        using var other = new TcpListener(IPAddress.Loopback, _members["a"].Port);
        if (TestContext.CurrentContext.CurrentRepeatCount == 0)
        {
            other.Start();
            await using ClusterStore refused = await StartAsync("a");
            Assert.Fail("it started without its port");
        }

        ClusterStore[] members = await Task.WhenAll(Names.Select(StartAsync));
        await members[0].Store.PutAsync("key", "value");
        Assert.That(members[0].Store.Get("key")?.Value.ToString(), Is.EqualTo("value"));
        await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
    }

    [Test]
    public void Start_NameIsNoMember_SaysWhoIs() => Assert.That(
        async () => await StartAsync("d"),
        Throws.ArgumentException.With.Message.Contains("expected one of the members a, b, c, found \"d\""));

    [Test]
    public void Start_WithOptionsThatDoNotFit_NamesTheOption()
    {
        ClusterStoreOptions options = OptionsOf("a");
        Refuses(options with { Members = Only("http://node-a:2380") }, "Listen: expected an address to listen on");
        Refuses(options with { Members = Only("https://127.0.0.1:2380") }, "Certificates: expected files");
        Refuses(options with { HistoryRetention = TimeSpan.Zero }, "HistoryRetention: expected a positive duration");

        static Dictionary<string, Uri> Only(string address) => new() { ["a"] = new Uri(address) };

        static void Refuses(ClusterStoreOptions options, string reason) => Assert.That(
            async () => await ClusterStore.StartAsync(options),
            Throws.ArgumentException.With.Message.Contains(reason));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Member_OnAHostWithAName_ListensWhereItIsTold()
    {
        await using ClusterStore member = await ClusterStore.StartAsync(OptionsOf("a") with
        {
            Members = new Dictionary<string, Uri> { ["a"] = new($"http://node-a:{_members["a"].Port}") },
            Listen = _members["a"],
        });
        Assert.That(member.IsLeader, Is.True);
    }

    [Test]
    [RetryOnTakenPort]
    public async Task History_OlderThanItsRetention_IsCompacted()
    {
        await using ClusterStore member = await ClusterStore.StartAsync(
            Alone() with { HistoryRetention = TimeSpan.FromMilliseconds(100) });
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (member.Store.CompactRevision.Value < 2)
        {
            await member.Store.PutAsync("count", "1", cancellationToken: late.Token);
        }
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Logs_OfAMember_HaveTheirFacts()
    {
        using var lines = new RecordingLoggers();
        using ILoggerFactory loggers = LoggerFactory.Create(builder => builder.AddProvider(lines));
        ClusterStore member = await ClusterStore.StartAsync(Alone() with { LoggerFactory = loggers });
        await member.DisposeAsync();
        Assert.That(
            lines.Lines,
            Has.Some.Match("^Keelson.Cluster: raft status changed: localMemberId [0-9a-f]+, role Leader, term 1, "));
        Assert.That(lines.Lines, Has.None.Contains("server").And.None.Contains("signal"), "it has neither");
        Assert.That(lines.Lines, Has.Member("Keelson.Cluster: stopping this program's member"));
    }

    [Test]
    [Category("Long")]
    [RetryOnTakenPort]
    public async Task Member_WithoutAMajority_SaysForWhomItWaits()
    {
        using var lines = new RecordingLoggers();
        using ILoggerFactory loggers = LoggerFactory.Create(builder => builder.AddProvider(lines));
        using var end = new CancellationTokenSource();
        Task<ClusterStore> starting = ClusterStore.StartAsync(
            OptionsOf("a") with { LoggerFactory = loggers }, end.Token);
        string other = $"http://127.0.0.1:{_members["b"].Port}: Connection refused";
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        bool IsLogged(string text) => lines.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));
        while (!IsLogged(other) || !IsLogged("still waiting for a majority of members"))
        {
            await Task.Delay(10, late.Token);
        }

        await end.CancelAsync();
        Assert.That(async () => await starting, Throws.InstanceOf<OperationCanceledException>());
    }

    /// <summary>The two others would begin a cluster of their own, and everybody would find only a part.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task Member_WhoseOptionsNameOthersThanItsCluster_SaysSo()
    {
        using var lines = new RecordingLoggers();
        using ILoggerFactory loggers = LoggerFactory.Create(builder => builder.AddProvider(lines));
        await (await ClusterStore.StartAsync(Alone() with { LoggerFactory = loggers })).DisposeAsync();
        Assert.That(lines.Lines, Has.None.Contains("AddMemberAsync"));
        await (await ClusterStore.StartAsync(OptionsOf("a") with { LoggerFactory = loggers })).DisposeAsync();
        string others = $"http://127.0.0.1:{_members["b"].Port}, http://127.0.0.1:{_members["c"].Port}";
        Assert.That(lines.Lines, Has.Some.Contains("AddMemberAsync").And.Contains($"no members at {others}"));
    }

    private Task<ClusterStore> StartAsync(string name) => ClusterStore.StartAsync(OptionsOf(name));

    private ClusterStoreOptions Alone() =>
        OptionsOf("a") with { Members = new Dictionary<string, Uri> { ["a"] = _members["a"] } };

    private ClusterStoreOptions OptionsOf(string name) => new()
    {
        Name = name,
        Directory = Path.Combine(_directory, name),
        Members = _members,
    };

    private sealed class Greeter(IKeelsonStore store) : BackgroundService
    {
        public override async Task StartAsync(CancellationToken cancellationToken) =>
            await store.PutAsync("greeting", "hello", cancellationToken: cancellationToken);

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed class BrokenService : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => throw new InvalidOperationException("broken");

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
