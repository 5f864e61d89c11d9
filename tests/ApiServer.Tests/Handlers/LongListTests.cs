using System.Net;
using System.Reflection;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Client.Yaml;
using Keelson.Etcd;
using Keelson.Objects;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Keelson.StoreServer;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>Goal: clients can read lists of any length, in every format.</summary>
[Category("Long")]
internal sealed class LongListTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    [Test]
    public async Task List_TooLongForProtobuf_SaysThatItIsJson()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        // The first part of the list is short, so that the response has begun before the format changes.
        await CreateAsync(server, "a", 40, bytes: 1);
        await CreateAsync(server, "b", 28, Convert.ToBase64String(RandomNumberGenerator.GetBytes(750_000)));
        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps);
        request.Headers.Accept.ParseAdd("application/vnd.kubernetes.protobuf,application/json");
        using HttpResponseMessage response = await server.Admin.SendAsync(request);
        Assert.That(response.Content.Headers.ContentType?.MediaType, Is.EqualTo("application/json"));
        JsonNode list = await TestApiServer.ReadAsync(response);
        Assert.That(list["items"]!.AsArray(), Has.Count.EqualTo(68));
    }

    [TestCase("application/vnd.kubernetes.protobuf")]
    [TestCase("application/vnd.kubernetes.protobuf,application/json")]
    public async Task List_ThatFitsOnlyCompressed_IsProtobufAndReadOnce(string accept)
    {
        await using TestApiServer first = await TestApiServer.StartAsync();
        IKeyValueStore store = DispatchProxy.Create<IKeyValueStore, PageCounter>();
        var pages = (PageCounter)store;
        pages.Store = first.Store;
        await using TestApiServer server = await TestApiServer.StartAsync(store: store);
        await CreateAsync(server, "a", 200, bytes: 100_000);
        int before = pages.Count;
        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps);
        request.Headers.Accept.ParseAdd(accept);
        using HttpResponseMessage response = await server.Admin.SendAsync(request);
        byte[] list = await response.Content.ReadAsByteArrayAsync();
        Assert.That(ObjectProtobuf.Open(list, out _).Count((byte)'x'), Is.GreaterThanOrEqualTo(20_000_000));
        Assert.That(pages.Count - before, Is.LessThan(25), "the whole list has 20 pages");
    }

    [TestCase("application/yaml")]
    [TestCase("application/vnd.kubernetes.protobuf")]
    public async Task List_ForWhichNoMemoryIsLeft_IsStreamed(string type)
    {
        var memory = new AdmissionGate(8_000_000, 1);
        await using TestApiServer server =
            await TestApiServer.StartAsync(options => options with { UnsentAnswers = memory });
        await CreateAsync(server, "a", 100, bytes: 10_000);
        using IDisposable? others = await memory.EnterAsync(7_500_000, CancellationToken.None);
        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps);
        request.Headers.Accept.ParseAdd(type);
        using HttpResponseMessage response = await server.Admin.SendAsync(request);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK));
        Assert.That(await response.Content.ReadAsByteArrayAsync(), Has.Length.GreaterThan(1_000_000));
    }

    [TestCase(0)]
    [TestCase(70)]
    public async Task List_ConvertedItemByItem_EqualsTheWholeListConverted(int count)
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        await CreateAsync(server, "a", count, bytes: 5000);
        (_, JsonNode list) = await server.SendAsync(HttpMethod.Get, ConfigMaps);
        string path = $"{ConfigMaps}?resourceVersionMatch=Exact&resourceVersion={list["metadata"]!["resourceVersion"]}";
        byte[] json = await server.Admin.GetByteArrayAsync(new Uri(path, UriKind.Relative));
        var (indented, yaml) = (new PooledBuffer(), new PooledBuffer());
        JsonIndenting.Write(indented, json.AsSpan(..^1));
        YamlWriter.Write(yaml, json);
        var pretty = new Uri($"{path}&pretty=true", UriKind.Relative);
        Assert.That(await server.Admin.GetByteArrayAsync(pretty), Is.EqualTo(indented.Written.ToArray()));
        server.Admin.DefaultRequestHeaders.Accept.ParseAdd("application/yaml");
        Assert.That(await server.Admin.GetByteArrayAsync(pretty), Is.EqualTo(yaml.Written.ToArray()));
    }

    [Test]
    public async Task List_WhoseClientHasGone_IsNotReadOn()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("keelson-api-");
        await using (StoreNode node = await TestApiServer.StartStoreAsync(directory.FullName))
        {
            IKeyValueStore store = DispatchProxy.Create<IKeyValueStore, PageCounter>();
            var pages = (PageCounter)store;
            pages.Store = node.KeyValues;
            await using TestApiServer server = await TestApiServer.StartAsync(store: store);
            await CreateAsync(server, "a", 400, bytes: 100_000);
            var list = new Uri(ConfigMaps, UriKind.Relative);
            (await server.Admin.GetAsync(list, HttpCompletionOption.ResponseHeadersRead)).Dispose();
            await Assert.ThatAsync(
                () => server.Admin.GetStringAsync(new Uri("/metrics", UriKind.Relative)),
                Does.Match("apiserver_request_total.*resource=\"configmaps\".*verb=\"LIST\"").After(30_000, 20));
            Assert.That(pages.Count, Is.LessThan(20), "the whole list has 38 pages");
        }

        directory.Delete(recursive: true);
    }

    [Test]
    public async Task DeleteCollection_WhoseRevisionIsCompacted_GoesOn()
    {
        await using TestApiServer first = await TestApiServer.StartAsync();
        IKeyValueStore store = DispatchProxy.Create<IKeyValueStore, PageCounter>();
        // The response and the deletion read the first page, and the third read is that of the second page.
        (((PageCounter)store).Store, ((PageCounter)store).CompactedPage) = (first.Store, 3);
        await using TestApiServer server = await TestApiServer.StartAsync(store: store);
        await CreateAsync(server, "a", 50, bytes: 1);
        Assert.That((await server.SendAsync(HttpMethod.Delete, ConfigMaps)).Code, Is.EqualTo(200));
        Assert.That((await server.SendAsync(HttpMethod.Get, ConfigMaps)).Body["items"], Is.Empty);
    }

    private static Task CreateAsync(TestApiServer server, string prefix, int count, int bytes) =>
        CreateAsync(server, prefix, count, new string('x', bytes));

    private static async Task CreateAsync(TestApiServer server, string prefix, int count, string filling)
    {
        await Parallel.ForAsync(0, count, async (index, _) =>
        {
            string value = $$$"""{"metadata":{"name":"{{{prefix}}}{{{index}}}"},"data":{"a":"{{{filling}}}"}}""";
            Assert.That((await server.SendAsync(HttpMethod.Post, ConfigMaps, value)).Code, Is.EqualTo(201));
        });
    }

    /// <summary>Counts the reads of config maps.</summary>
    public class PageCounter : DispatchProxy
    {
        private int _count;

        public IKeyValueStore? Store { get; set; }

        /// <summary>The number of the read that fails; zero for none.</summary>
        public int CompactedPage { get; set; }

        public int Count => _count;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (args is [RangeCommand range, ..] && range.Keys.Key.Span.StartsWith("/registry/configmaps/default/"u8)
                && !range.Keys.RangeEnd.IsEmpty && Interlocked.Increment(ref _count) == CompactedPage)
            {
                return new ValueTask<RpcResult<RangeReply>>(EtcdErrors.Compacted);
            }

            return targetMethod!.Invoke(Store, args);
        }
    }
}
