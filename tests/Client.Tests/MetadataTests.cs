using Keelson.Base.Codec;
using Keelson.Client.Caches;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Client.Tests;

/// <summary>Goal: programs can look after objects of kinds that they do not know.</summary>
[TestFixture(true)]
[TestFixture(false)]
public sealed class MetadataTests(bool isInProcess)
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
    public async Task Discovery_FindsEachKindOnce()
    {
        IReadOnlyList<KindDescription> kinds = await _client.DiscoverAsync(_limit.Token);
        KindDescription deployments = kinds.Single(static kind => kind.Name == "Deployment");
        KindDescription scalers = kinds.Single(static kind => kind.Name == "HorizontalPodAutoscaler");
        KindDescription nodes = kinds.Single(static kind => kind.Name == "Node");
        Assert.Multiple(() =>
        {
            Assert.That(
                (deployments.ApiVersion, deployments.Plural, deployments.IsNamespaced),
                Is.EqualTo(("apps/v1", "deployments", true)));
            Assert.That(deployments.Verbs, Does.Contain("deletecollection").And.Contain("watch"));
            Assert.That(scalers.Version, Is.EqualTo("v2"), "the preferred one of two");
            Assert.That((nodes.ApiVersion, nodes.IsNamespaced), Is.EqualTo(("v1", false)));
        });
    }

    [Test]
    public async Task MetadataOfADiscoveredKind_IsListedWatchedAndDeleted()
    {
        ConfigMap whole = NewMap("early");
        whole.Data = new Dictionary<string, string> { ["text"] = "never sent" };
        await _client.CreateAsync(whole, _limit.Token);
        IReadOnlyList<KindDescription> kinds = await _client.DiscoverAsync(_limit.Token);
        KindDescription kind = kinds.Single(static kind => kind.Name == "ConfigMap");
        await using var informers = new SharedInformers(_client, TimeProvider.System, NullLogger.Instance);
        SharedInformer<PartialObjectMetadata> maps = informers.ForMetadata(kind);
        Assert.That(informers.ForMetadata(ConfigMap.Definition), Is.SameAs(maps));
        informers.Start();
        await informers.WaitForSyncAsync(_limit.Token);
        PartialObjectMetadata early = maps.Lister.Find("default", "early")!;
        ConfigMap late = await _client.CreateAsync(NewMap("late"), _limit.Token);
        await maps.WaitForVersionAsync(long.Parse(late.Metadata.ResourceVersion), _limit.Token);
        Assert.Multiple(() =>
        {
            Assert.That((early.Kind.Name, early.Metadata.Labels!["app"]), Is.EqualTo(("ConfigMap", "web")));
            Assert.That(maps.Lister.Find("default", "late")!.Metadata.DeepEquals(late.Metadata));
        });
        await _client.DeleteAsync(early, cancellation: _limit.Token);
        Assert.That(await _client.FindAsync<ConfigMap>("default", "early", _limit.Token), Is.Null);
        await _client.DeleteCollectionAsync(
            kind, "default", new ListOptions { LabelSelector = "app=web" }, cancellation: _limit.Token);
        Assert.That(await _client.FindAsync<ConfigMap>("default", "late", _limit.Token), Is.Null);
    }

    [Test]
    public void Metadata_IsReadFromWholeObjects_AndCopied()
    {
        KindDescription kind = PartialObjectMetadata.Describe(Deployment.Definition);
        var value = (PartialObjectMetadata)ObjectJson.Read(
            kind, """{"spec":{"replicas":3},"metadata":{"name":"web"},"status":{}}"""u8);
        Assert.Multiple(() =>
        {
            Assert.That((value.Metadata.Name, value.Kind.ApiVersion), Is.EqualTo(("web", "apps/v1")));
            Assert.That(value.Clone().DeepEquals(value));
            Assert.That(PartialObjectMetadata.Describe(kind), Is.SameAs(kind));
        });
        var buffer = new ProtoBuffer();
        ObjectProtobuf.Write(buffer, new Deployment { Metadata = value.Metadata, Spec = { Replicas = 3 } });
        ReadOnlySpan<byte> message = ObjectProtobuf.Open(buffer.Written, out _);
        Assert.That(ObjectProtobuf.Read(kind, message).DeepEquals(value));
        PartialObjectMetadata copy = value.Clone();
        copy.Metadata.Name = "other";
        Assert.That(copy.DeepEquals(value), Is.False);
    }

    private static ConfigMap NewMap(string name)
    {
        var map = new ConfigMap();
        map.Metadata.Name = name;
        map.Metadata.Namespace = "default";
        map.Metadata.Labels = new Dictionary<string, string> { ["app"] = "web" };
        return map;
    }
}
