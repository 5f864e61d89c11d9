using System.Text.Json.Nodes;
using Keelson.ApiServer.Handlers.Changes;
using Keelson.ApiServer.History;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Etcd;
using Keelson.StoreServer;
using static Keelson.ApiServer.Tests.History.TestHistory;

namespace Keelson.ApiServer.Tests.History;

/// <summary>Goal: the history stays within its bytes and its time, and never costs a write.</summary>
internal sealed class HistoryBudgetTests
{
    private const int Budget = 1 << 20;

    private static readonly string Maps = MapsIn("default");
    private static readonly string OfMaps = $"{ChangesIn("default")}?resource=cm&controllers=true";

    private string _folder = null!;
    private StoreNode _store = null!;

    [SetUp]
    public async Task StartStoreAsync()
    {
        _folder = Directory.CreateTempSubdirectory("keelson-history-").FullName;
        _store = await TestApiServer.StartStoreAsync(_folder, "--unsafe-no-fsync");
    }

    [TearDown]
    public async Task StopStoreAsync()
    {
        await _store.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    public async Task Flood_OfControllers_StaysWithinTheBudget_AndLeavesPeoplesChanges()
    {
        await using TestApiServer server = await StartAsync(new() { BytesMax = Budget });
        using HttpClient controller = server.CreateUser("system:kube-controller-manager", "system:masters");
        await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("kept", "x"));
        string start = Now();
        for (int index = 0; index < 150; index++)
        {
            Assert.That(
                (await controller.SendAsync(HttpMethod.Post, Maps, MapOf($"m{index}", new('x', 30_000)))).Code,
                Is.EqualTo(201));
            Assert.That((await ReadStoredAsync(server.Store)).Length, Is.LessThanOrEqualTo(Budget));
        }

        JsonNode page = await server.UntilAsync(
            $"{OfMaps}&name=m0", static (_, page) => page["items"]!.AsArray().Count == 0);
        Assert.That((DateTimeOffset)page["completeSince"]!, Is.GreaterThan(
            DateTimeOffset.Parse(start, CultureInfo.InvariantCulture)));
        Assert.That((await server.ListChangesAsync(OfMaps)).Texts("name"), Does.Contain("kept").And.Contain("m149"));
        Assert.That($"{page["note"]}", Does.Contain("the store is external, so the history is limited to 1 MiB"));
    }

    [Test]
    public async Task Server_StartedWithLessRoomOrTime_CountsAndTrimsWhatIsThere()
    {
        await using (TestApiServer first = await StartAsync(new()))
        {
            for (int index = 0; index < 40; index++)
            {
                await first.ExpectAsync(201, HttpMethod.Post, Maps, MapOf($"m{index}", new('x', 100_000)));
            }
        }

        await using (TestApiServer smaller = await StartAsync(new() { BytesMax = 2 * Budget }))
        {
            await smaller.UntilAsync($"{OfMaps}&name=m20", static (_, page) => page["items"]!.AsArray().Count == 0);
        }

        await using (TestApiServer shorter = await StartAsync(new() { Retention = TimeSpan.FromMilliseconds(1) }))
        {
            await shorter.UntilAsync(OfMaps, static (_, page) => page["items"]!.AsArray().Count == 0);
            Assert.That(await ReadStoredAsync(shorter.Store), Does.Contain("since/people").And.Not.Contain("/m39"));
        }

        await using TestApiServer off = await StartAsync(new() { Retention = TimeSpan.Zero });
        await Assert.ThatAsync(() => ReadStoredAsync(off.Store), Is.Empty.After(30_000, 20));
    }

    // A retention of zero turns the history off, which clears it.
    [Test]
    public async Task LargeChanges_AreDeletedAboutAPageAtATime([Values(0, 1)] int retentionMilliseconds)
    {
        const int Count = 20;
        await using (TestApiServer first = await StartAsync(new()))
        {
            for (int index = 0; index < Count; index++)
            {
                await first.ExpectAsync(201, HttpMethod.Post, Maps, MapOf($"m{index}", new('x', 250_000)));
            }
        }

        await using TestApiServer second =
            await StartAsync(new() { Retention = TimeSpan.FromMilliseconds(retentionMilliseconds) });
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var records = KeyBounds.Prefix("/keelson/history/objects/configmaps/default/m"u8.ToArray());
        var deletions = await _store.KeyValues!
            .WatchAsync(new(records) { Start = new(1), ReturnPrevious = true }, timeout.Token)
            .SelectMany(static reply => reply.Events).Where(static each => each.IsDelete).Take(Count)
            .Select(static each => (each.Current.ModRevision, each.Previous!.Value.Length)).ToListAsync();

        Assert.That(deletions, Has.Count.EqualTo(Count));
        Assert.That(
            deletions.GroupBy(static each => each.ModRevision).Max(static same => same.Sum(static each => each.Length)),
            Is.LessThan(2 * ObjectPages.PageBytes));
    }

    [Test]
    public async Task Store_ThatFills_GetsTheHistorysRoomBack_AndTheGapIsKnown()
    {
        var space = new FixedRoom();
        await using TestApiServer server = await StartAsync(new(), space);
        await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", "x"));
        space.Room = space.Room with { UsedBytes = space.Room.QuotaBytes * 91 / 100 };
        DateTimeOffset full = DateTimeOffset.UtcNow;
        await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("b", "x"));

        JsonNode page = await server.UntilAsync(OfMaps, static (_, page) => page["items"]!.AsArray().Count == 0);
        Assert.That($"{page["note"]}", Does.Contain("nearly full"));
        Assert.That((DateTimeOffset)page["completeSince"]!, Is.GreaterThan(full));
        space.Room = space.Room with { UsedBytes = 0 };
        await server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/b");
        Assert.That((await server.ListChangesAsync(OfMaps)).Texts("name", "action"), Does.Contain("b deleted"));
    }

    [Test]
    public async Task Deletion_InAnEtcdWithASpaceAlarm_GoesOnWithoutItsRecord()
    {
        string folder = Directory.CreateDirectory(Path.Combine(_folder, "small")).FullName;
        await using StoreNode small = await TestApiServer.StartStoreAsync(folder, "--quota-backend-bytes", "4000000");
        await using TestApiServer server =
            await TestApiServer.StartAsync(static options => options with { History = new() }, small.KeyValues);
        int count = 0;
        while ((await server.SendAsync(HttpMethod.Post, Maps, MapOf($"m{count}", new('x', 50_000)))).Code == 201)
        {
            Assert.That(++count, Is.LessThan(1000));
        }

        DateTimeOffset full = DateTimeOffset.UtcNow;
        await server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/m0");
        Assert.That((DateTimeOffset)(await server.GetAsync(OfMaps))["completeSince"]!, Is.GreaterThan(full));
    }

    [TestCase(0, 2048, 10_000, 256)]
    [TestCase(0, 64, 10_000, 8)]
    [TestCase(1536, 2048, 10_000, 256)]
    [TestCase(1690, 2048, 10_000, 127)]
    [TestCase(1844, 2048, 10_000, 0)]
    [TestCase(0, 2048, 256, 128)]
    [TestCase(0, 2048, -1, 0)]
    public void Budget_InAStore_GivesWayToItsQuotaAndDisk(long used, long quota, long disk, long mebibytes) =>
        Assert.That(
        new HistoryBudget(new(), new FixedRoom { Room = new(used << 20, quota << 20, disk << 20) }).Bytes >> 20,
        Is.EqualTo(mebibytes));

    [TestCase(0, 0, 16)]
    [TestCase(0, 16, 2)]
    [TestCase(1900, 0, 0)]
    public void Budget_InAnExternalStore_FollowsItsReport(long used, long quota, long mebibytes)
    {
        var budget = new HistoryBudget(new(), null);
        budget.Observe(new StoreReport([]) { Leader = "a", UsedBytes = used << 20, QuotaBytes = quota << 20 });
        budget.Observe(new StoreReport([]));
        Assert.That(budget.Bytes >> 20, Is.EqualTo(mebibytes));
    }

    [TestCase(300)]
    [TestCase(3000)]
    public async Task Reads_AmongManyChanges_GetOnlyTheObjectsOwn_AndPagesMissNone(int others)
    {
        var rare = new ChangedObject("configmaps", "a", "rare");
        ChangeKey[] keys =
        [
            .. Enumerable.Range(1, others).Select(index => new ChangeKey(
                ChangeKey.Sources[index % 3 % 2], index, 1, index % (others / 3) == 0
                    ? rare
                    : rare with { Name = $"m{index}" })),
        ];
        byte[] record = new ChangeRecord(ChangeAction.Updated, ChangeSource.People, "u").Encode();
        await Task.WhenAll(keys.SelectMany(key => (PutCommand[])[new(key.OfRecord, record), new(key.InIndex, default)])
            .Select(put => _store.KeyValues!.PutAsync(put, CancellationToken.None).AsTask()));
        var counter = new CountingTransformer();
        var reader = new ChangeReader(
            new ObjectStorage(_store.KeyValues!, TimeProvider.System) { Transformer = counter });

        ChangePage page = (await reader.ReadObjectAsync(rare, "", 0, 100, CancellationToken.None)).Value!;
        Assert.That((page.Changes.Count, counter.Values), Is.EqualTo((3, 3)));
        await using TestApiServer server = await StartAsync(new() { Retention = TimeSpan.FromDays(100_000) });
        Assert.That(
            (await server.ListChangesAsync($"{ChangesIn("a")}?controllers=true&limit=450")).Texts("name").Order(),
            Is.EqualTo(keys.Select(static key => key.Object.Name).Order()));
    }

    private Task<TestApiServer> StartAsync(ObjectHistoryOptions history, IStoreSpace? space = null) =>
        TestApiServer.StartAsync(options => options with { History = history, StoreSpace = space }, _store.KeyValues);

    private sealed class FixedRoom : IStoreSpace
    {
        public StoreRoom Room { get; set; } = new(0, 2L << 30, long.MaxValue);

        public bool IsStalled => false;

        public ValueTask<SpaceLevel> MakeRoomAsync(CancellationToken cancellationToken) => new(SpaceLevel.Available);
    }

    /// <summary>It is asked about each value that is read from the store.</summary>
    private sealed class CountingTransformer : IValueTransformer
    {
        public int Values { get; private set; }

        public string? LastError => null;

        public bool HasHealthCheck => false;

        public bool AppliesTo(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => ++Values < 0;

        public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain) => new(plain);

        public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored) => new(stored);

        public Task<bool> IsHealthyAsync(CancellationToken cancellation) => Task.FromResult(true);
    }
}
