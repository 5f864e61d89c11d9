using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Etcd;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: a full store refuses only new data, and has room again without a command.</summary>
[Category("Long")]
internal sealed class FullStoreTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";
    private const int QuotaBytes = 4 << 20;
    private const int LargeBytes = 200_000;

    private string _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("keelson-full-").FullName;

    [TearDown]
    public void DeleteFolder() => Directory.Delete(_folder, recursive: true);

    [Test]
    public async Task Store_FullOfHistory_IsCompactedBeforeAnyWriteIsRefused()
    {
        await using StoreNode store = await StartStoreAsync(isUnattended: true);
        await using TestApiServer server = await StartServerAsync(store);
        for (int written = 0; written < 2 * QuotaBytes; written += LargeBytes)
        {
            await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", LargeBytes));
            await server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/a");
        }
    }

    [Test]
    public async Task Store_WithEtcdsAlarm_LetsAServerStart_AndHasRoomOnceObjectsAreDeleted()
    {
        await using (StoreNode plain = await StartStoreAsync(isUnattended: false))
        {
            await using TestApiServer first = await StartServerAsync(plain);
            await FillAsync(first);
            await using TestApiServer second = await StartServerAsync(plain);
            await second.GetAsync(Maps);
        }

        await using StoreNode store = await StartStoreAsync(isUnattended: true);
        await using TestApiServer server = await StartServerAsync(store);
        await FillAsync(server);
        await server.ExpectAsync(200, HttpMethod.Delete, Maps);
        await Assert.ThatAsync(() => CreateWhenPossibleAsync(server), Throws.Nothing);
    }

    [TestCase(SpaceLevel.Full, 200)]
    [TestCase(SpaceLevel.Exhausted, 500)]
    public async Task Store_ThatIsFull_TakesWhatDeletionsNeed(SpaceLevel level, int ofSmallChange)
    {
        const string Leases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
        var space = new FixedSpace();
        await using TestApiServer server =
            await TestApiServer.StartAsync(options => options with { StoreSpace = space });
        await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", 1, "\"example.com/hold\""));
        await server.ExpectAsync(201, HttpMethod.Post, Leases, """{"metadata":{"name":"l"}}""");
        space.Level = level;

        await server.ExpectAsync(500, HttpMethod.Post, Maps, MapOf("b", 1));
        await server.ExpectAsync(409, HttpMethod.Post, Maps, MapOf("a", 1));
        await server.ExpectAsync(500, HttpMethod.Put, $"{Maps}/a", MapOf("a", 10_000));
        await server.ExpectAsync(ofSmallChange, HttpMethod.Patch, $"{Maps}/a", """{"data":{"more":"x"}}""");
        await server.ExpectAsync(200, HttpMethod.Patch, $"{Leases}/l", """{"spec":{"holderIdentity":"m1"}}""");
        await server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/a");
        await server.ExpectAsync(200, HttpMethod.Patch, $"{Maps}/a", """{"data":{"cleaned":"yes"}}""");
        await server.ExpectAsync(200, HttpMethod.Patch, $"{Maps}/a", """{"metadata":{"finalizers":null}}""");
        await server.ExpectAsync(404, HttpMethod.Get, $"{Maps}/a");
    }

    [Test]
    public async Task Server_WhoseMemberIsStalled_SendsClientsElsewhere()
    {
        var space = new FixedSpace();
        await using TestApiServer server =
            await TestApiServer.StartAsync(options => options with { StoreSpace = space });
        space.IsStalled = true;
        Assert.That($"{await server.ExpectAsync(503, HttpMethod.Get, Maps)}", Does.Contain("disk is full"));
        await server.ExpectAsync(503, HttpMethod.Get, "/readyz");
        await server.GetAsync("/livez");
        space.IsStalled = false;
        await server.GetAsync(Maps);
    }

    private static string MapOf(string name, int bytes, string finalizers = "") => $$$"""
        {"metadata":{"name":"{{{name}}}","finalizers":[{{{finalizers}}}]},"data":{"a":"{{{new string('x', bytes)}}}"}}
        """;

    private static Task<TestApiServer> StartServerAsync(StoreNode store) =>
        TestApiServer.StartAsync(options => options with { StoreSpace = store.Space }, store.KeyValues);

    private static async Task FillAsync(TestApiServer server)
    {
        (int Code, JsonNode? Body) response = (201, null);
        for (int written = 0; response.Code == 201 && written < 2 * QuotaBytes; written += LargeBytes)
        {
            response = await server.SendAsync(HttpMethod.Post, Maps, MapOf($"{Guid.NewGuid()}", LargeBytes));
        }

        Assert.That($"{response.Body!["message"]}", Does.Contain("database space exceeded"));
    }

    private static async Task CreateWhenPossibleAsync(TestApiServer server)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while ((await server.SendAsync(HttpMethod.Post, Maps, MapOf("again", LargeBytes))).Code != 201)
        {
            await Task.Delay(100, timeout.Token);
        }
    }

    private async Task<StoreNode> StartStoreAsync(bool isUnattended)
    {
        var socket = EndpointUrl.Unix(Path.Combine(_folder, "store.sock"));
        var options = new StoreServerOptions
        {
            DataDirectory = Path.Combine(_folder, "store"),
            ListenClientUrls = [socket],
            AdvertiseClientUrls = [socket],
            QuotaBackendBytes = QuotaBytes,
            IsUnattended = isUnattended,
        };
        return (await StoreNode.StartAsync(options, NullLogger.Instance))!;
    }

    private sealed class FixedSpace : IStoreSpace
    {
        public SpaceLevel Level { get; set; }

        public bool IsStalled { get; set; }

        public ValueTask<SpaceLevel> MakeRoomAsync(CancellationToken cancellationToken) => new(Level);
    }
}
