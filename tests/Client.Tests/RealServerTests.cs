using Keelson.Client.Caches;
using Keelson.Client.Elections;
using Keelson.Client.Events;
using Keelson.Client.Tests.World;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Client.Tests;

/// <summary>Goal: what the other tests assume of a server is true of ours, through both doors.</summary>
[TestFixture(true)]
[TestFixture(false)]
public sealed class RealServerTests(bool isInProcess)
{
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(60));
    private TestServer _server = null!;
    private ApiClient _client = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestServer.StartAsync();
        _client = isInProcess ? _server.Connect() : _server.ConnectOverHttps();
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _limit.Dispose();
    }

    [Test]
    public async Task Informer_HasAWriteAsSoonAsItsVersionIsReached()
    {
        await using var informers = new SharedInformers(_client, TimeProvider.System, NullLogger.Instance)
        {
            DetectsChanges = true,
        };
        var selection = new ListOptions { LabelSelector = "test=informer" };
        SharedInformer<ConfigMap> maps = informers.For<ConfigMap>("default", selection);
        var handler = new RecordingHandler();
        maps.AddHandler(handler);
        await _client.CreateAsync(NewMap("early", "1"), _limit.Token);
        informers.Start();
        await informers.WaitForSyncAsync(_limit.Token);
        Assert.That(handler.ToString(), Is.EqualTo("+early1"));
        for (int i = 0; i < 20; i++)
        {
            ConfigMap written = await _client.CreateAsync(NewMap($"map-{i}", "1"), _limit.Token);
            written.Data!["value"] = "2";
            written = await _client.UpdateAsync(written, _limit.Token);
            await maps.WaitForVersionAsync(long.Parse(written.Metadata.ResourceVersion), _limit.Token);
            Assert.That(maps.Lister.Find("default", $"map-{i}")!.DeepEquals(written));
        }

        await _client.DeleteAsync<ConfigMap>("default", "early", cancellation: _limit.Token);
        while (maps.Lister.Find("default", "early") is not null || handler.View.Count != 20)
        {
            await Task.Delay(10, _limit.Token);
        }

        Assert.That(handler.Errors, Is.Empty);
    }

    [Test]
    public async Task Leader_HoldsALease_AndPeopleSeeIt()
    {
        await using var events = new EventRecorder(
            _client, new EventSource { Component = "tester" }, TimeProvider.System, NullLogger.Instance);
        var options = new LeaderElectionOptions
        {
            Namespace = "kube-system",
            Name = "test",
            Identity = "me",
            Events = events,
        };
        string holder = "";
        var elector = new LeaderElector(_client, options, TimeProvider.System, NullLogger.Instance);
        await elector.RunAsync(
            async token =>
            {
                Lease lease = await _client.GetAsync<Lease>("kube-system", "test", token);
                holder = lease.Spec.HolderIdentity!;
            },
            _limit.Token);
        Assert.That(holder, Is.EqualTo("me"));
        Lease after = await _client.GetAsync<Lease>("kube-system", "test", _limit.Token);
        Assert.That(after.Spec.HolderIdentity, Is.Null.Or.Empty);
        Event seen = await FindEventAsync("kube-system", "LeaderElection", 1);
        Assert.That((seen.Message, seen.InvolvedObject.Name), Is.EqualTo(("me became leader", "test")));
    }

    [Test]
    public async Task RepeatedEvent_IsCounted()
    {
        ConfigMap about = await _client.CreateAsync(NewMap("eventful", "1"), _limit.Token);
        await using var events = new EventRecorder(
            _client, new EventSource { Component = "tester" }, TimeProvider.System, NullLogger.Instance);
        for (int i = 0; i < 3; i++)
        {
            events.Warning(about, "Again", "and again");
        }

        Event seen = await FindEventAsync("default", "Again", 3);
        Assert.That(seen.InvolvedObject.Uid, Is.EqualTo(about.Metadata.Uid));
    }

    private async Task<Event> FindEventAsync(string space, string reason, int count)
    {
        while (true)
        {
            ObjectList<Event> list = await _client.ListAsync<Event>(space, cancellation: _limit.Token);
            if (list.Items.SingleOrDefault(item => item.Reason == reason) is { } found && found.Count == count)
            {
                return found;
            }

            await Task.Delay(10, _limit.Token);
        }
    }

    private static ConfigMap NewMap(string name, string value)
    {
        var map = new ConfigMap { Data = new Dictionary<string, string> { ["value"] = value } };
        map.Metadata.Name = name;
        map.Metadata.Namespace = "default";
        map.Metadata.Labels = new Dictionary<string, string> { ["test"] = "informer" };
        return map;
    }
}
