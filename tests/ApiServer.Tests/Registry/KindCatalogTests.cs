using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Tests.Encryption;
using Keelson.Objects.CoordinationV1;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: kinds can be added and removed while the server runs, without effect on other kinds.</summary>
[Category("Long")]
public sealed class KindCatalogTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";
    private const string Leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
    private const int Changes = 20;

    private static readonly ServedKinds Table = KindTable.Create(TimeProvider.System);
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private TestApiServer _server = null!;

    [SetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [TearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Kind_ThatComesAndGoes_TakesItsPathsAndDocumentsWithIt()
    {
        await _server.SendAsync(HttpMethod.Post, Leases, """{"metadata":{"name":"kept"}}""");
        string[] documents = ["/apis", "/apis/coordination.k8s.io/v1", "/openapi/v3", "/openapi/v2"];
        string[] before = await ReadAllAsync(documents);

        Withdraw();
        Assert.That((await _server.SendAsync(HttpMethod.Get, $"{Leases}/kept")).Code, Is.EqualTo(404));
        Assert.That((await _server.SendAsync(HttpMethod.Get, documents[1])).Code, Is.EqualTo(404));
        foreach (string path in documents.Where(path => path != documents[1]))
        {
            JsonNode body = (await _server.SendAsync(HttpMethod.Get, path)).Body;
            Assert.That(body.ToJsonString(), Does.Not.Contain("apis/coordination.k8s.io"), path);
        }

        Serve();
        Assert.That((await _server.SendAsync(HttpMethod.Get, $"{Leases}/kept")).Code, Is.EqualTo(200));
        Assert.That(await ReadAllAsync(documents), Is.EqualTo(before));
    }

    [Test]
    public async Task Watch_OfAWithdrawnKind_Ends_AndTheNextOneMissesNothing()
    {
        JsonNode first = (await _server.SendAsync(HttpMethod.Post, Leases, """{"metadata":{"name":"a"}}""")).Body;
        string version = (string)first["metadata"]!["resourceVersion"]!;
        using HttpResponseMessage watch = await _server.Admin.GetAsync(
            $"{Leases}?watch=1&resourceVersion={version}", HttpCompletionOption.ResponseHeadersRead);
        Withdraw();
        Assert.That(await watch.Content.ReadAsStringAsync().WaitAsync(TestTimeout), Is.Empty);

        // One object is written while no events of this kind are recorded, the other one afterwards.
        await _server.Store.PutAsync(
            new("/registry/leases/default/b"u8.ToArray(), """{"metadata":{"name":"b"}}"""u8.ToArray()), default);
        Serve();
        await _server.SendAsync(HttpMethod.Post, Leases, """{"metadata":{"name":"c"}}""");
        Assert.That(
            await _server.ReadEventsAsync($"{Leases}?resourceVersion={version}", 2),
            Is.EqualTo(["ADDED b", "ADDED c"]));
    }

    [Test]
    public async Task Requests_ForOtherKinds_GoOnWhileOneComesAndGoes()
    {
        using var stop = new CancellationTokenSource();
        JsonNode before = (await _server.SendAsync(HttpMethod.Get, Maps)).Body;
        Task<List<string>> watch = WatchAsync((string)before["metadata"]!["resourceVersion"]!, "last");
        Task<List<string>>[] writers = [.. Enumerable.Range(0, 4).Select(writer => WriteAsync(writer, stop.Token))];
        for (int change = 0; change < Changes; change++)
        {
            Withdraw();
            await Task.Delay(20);
            Serve();
            await Task.Delay(20);
        }

        await stop.CancelAsync();
        List<string> written = [.. (await Task.WhenAll(writers)).SelectMany(static names => names)];
        Assert.That(written, Has.Count.GreaterThan(Changes));
        await _server.SendAsync(HttpMethod.Post, Maps, """{"metadata":{"name":"last"}}""");
        Assert.That(await watch.WaitAsync(TestTimeout), Is.EquivalentTo(written), "each was seen once");
    }

    private static string NameIn(string line) => (string)JsonNode.Parse(line)!["object"]!["metadata"]!["name"]!;

    private void Withdraw() => _server.Kinds.Change(static kinds => kinds.Without(Lease.Definition));

    private void Serve() => _server.Kinds.Change(
        static kinds => kinds.With(new ServedKind(Lease.Definition, Table.Find(Lease.Definition).Strategy)));

    private async Task<string[]> ReadAllAsync(string[] paths) =>
        await Task.WhenAll(paths.Select(_server.Admin.GetStringAsync));

    /// <summary>Returns the names of all objects that the watch reports before the last one.</summary>
    private async Task<List<string>> WatchAsync(string version, string last)
    {
        using var events =
            new StreamReader(await _server.Admin.GetStreamAsync($"{Maps}?watch=1&resourceVersion={version}"));
        List<string> names = [];
        while (await events.ReadLineAsync() is { } line && NameIn(line) != last)
        {
            names.Add(NameIn(line));
        }

        return names;
    }

    /// <summary>Creates, reads and lists objects until it is cancelled.</summary>
    private async Task<List<string>> WriteAsync(int writer, CancellationToken stop)
    {
        List<string> names = [];
        while (!stop.IsCancellationRequested)
        {
            string name = $"map-{writer}-{names.Count}";
            string body = $$"""{"metadata":{"name":"{{name}}","labels":{"writer":"{{writer}}"} } }""";
            Assert.That((await _server.SendAsync(HttpMethod.Post, Maps, body)).Code, Is.EqualTo(201));
            names.Add(name);
            Assert.That((await _server.SendAsync(HttpMethod.Get, $"{Maps}/{name}")).Code, Is.EqualTo(200));
            JsonNode list = (await _server.SendAsync(HttpMethod.Get, $"{Maps}?labelSelector=writer%3D{writer}")).Body;
            Assert.That(list["items"]!.AsArray(), Has.Count.EqualTo(names.Count));
        }

        return names;
    }
}
