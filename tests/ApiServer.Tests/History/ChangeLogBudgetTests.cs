using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Handlers.Changes;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Etcd;
using Keelson.StoreServer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Keelson.ApiServer.Tests.History.TestHistory;

namespace Keelson.ApiServer.Tests.History;

/// <summary>Goal: the history stays within its bytes and its time, and never costs a write.</summary>
[Category("Long")]
internal sealed class ChangeLogBudgetTests
{
    private const int Budget = 1 << 20;

    private static readonly string Maps = MapsIn("default");
    private static readonly string OfMaps = $"{ChangesIn("default")}?resource=cm&controllers=true";

    private string _folder = null!;
    private StoreNode _store = null!;
    private volatile string _trouble = "";

    [SetUp]
    public async Task StartStoreAsync()
    {
        _trouble = "";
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
        await using TestApiServer server = await StartAsync(new() { BytesMax = Budget }, new FixedRoom());
        using HttpClient controller = server.CreateUser("system:kube-controller-manager", "system:masters");
        await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("kept", "x"));
        await using TestApiServer unaware = await TestApiServer.StartAsync(store: server.Store);
        string[] deleters = ["namespace-controller", "generic-garbage-collector", "tool"];
        foreach (string name in deleters)
        {
            await unaware.ExpectAsync(201, HttpMethod.Post, Maps, MapOf(name, "older than the history"));
        }

        await controller.SendAsync(HttpMethod.Post, $"{Maps}?fieldManager=kube-controller-manager", MapOf("own", "x"));
        await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("again", "first"));
        string start = Now();
        await controller.SendAsync(HttpMethod.Delete, $"{Maps}/own");
        await server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/again");
        await controller.SendAsync(HttpMethod.Post, Maps, MapOf("again", "second"));
        foreach (string name in deleters)
        {
            using HttpClient deleter = server.CreateUser($"system:serviceaccount:kube-system:{name}", "system:masters");
            Assert.That((await deleter.SendAsync(HttpMethod.Delete, $"{Maps}/{name}")).Code, Is.EqualTo(200));
        }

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
        foreach (string name in deleters[..2])
        {
            Assert.That($"{await server.GetAsync($"{OfMaps}&name={name}&at={start}")}", Does.Contain("older than"));
        }

        foreach (string name in (string[])["tool", "own"])
        {
            Assert.That(
                $"{await server.ExpectAsync(404, HttpMethod.Get, $"{OfMaps}&name={name}&at={start}")}",
                Does.Contain("cannot tell").And.Not.Contain("did not exist"));
        }

        string later = Now(new ShiftedTime { Date = TimeSpan.FromDays(1) });
        Assert.That($"{await server.GetAsync($"{OfMaps}&name=again&at={later}")}", Does.Contain("second"));
    }

    [Test]
    public async Task Flood_InAnExternalStore_CountsWhatWasTrimmed_UntilItIsCompacted()
    {
        await using TestApiServer server = await StartAsync(new() { BytesMax = Budget, Report = Note });
        async Task<bool> IsRecordedAsync(int index)
        {
            await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf($"m{index}", new('x', 100_000)));
            return (await server.GetAsync($"{OfMaps}&name=m{index}"))["items"]!.AsArray() is [{ } change]
                && change["omitted"] is null;
        }

        int count = 0;
        while (await IsRecordedAsync(count))
        {
            Assert.That(++count, Is.LessThan(11));
        }

        JsonNode page = await server.UntilAsync(
            $"{OfMaps}&name=m0", static (_, page) => page["items"]!.AsArray().Count == 0);
        Assert.That($"{page["note"]}", Does.Contain("the store is external, so the history is limited to 1 MiB"));
        await Assert.ThatAsync(
            () => Task.FromResult(_trouble), Does.Contain("deleted before they expired, and others").After(30_000, 20));
        Assert.That(await IsRecordedAsync(++count), Is.False);

        do
        {
            Assert.That(++count, Is.LessThan(300));
            JsonNode list = await server.GetAsync(OfMaps);
            await server.Store.CompactAsync(
                long.Parse($"{list["resourceVersion"]}", CultureInfo.InvariantCulture), CancellationToken.None);
            await Task.Delay(100);
        }
        while (!await IsRecordedAsync(count));
    }

    [Test]
    public async Task Disk_ThatOthersFill_StopsTheRecording_AndCostsNothingThatIsThere()
    {
        var space = new FixedRoom();
        await using TestApiServer server = await StartAsync(new() { Report = Note }, space);
        await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", "x"));
        string then = Now();
        await server.ExpectAsync(200, HttpMethod.Delete, $"{Maps}/a");
        space.Room = space.Room with { DiskAvailableBytes = -100 << 20 };
        await server.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("b", "x"));

        await Assert.ThatAsync(() => Task.FromResult(_trouble), Does.Contain("records no changes").After(30_000, 20));
        JsonNode page = await server.GetAsync($"{ChangesIn("default")}?at={then}");
        Assert.That($"{page["documents"]}", Does.Contain("ConfigMap"));
        Assert.That($"{page["warnings"]}", Does.Contain("may be missing"));

        space.Room = space.Room with { DiskAvailableBytes = long.MaxValue };
        await Assert.ThatAsync(() => Task.FromResult(_trouble), Does.Contain("lacked room").After(30_000, 20));
    }

    [Test]
    public async Task Trimming_ThatKeepsFailing_IsReported()
    {
        string folder = Directory.CreateDirectory(Path.Combine(_folder, "stopped")).FullName;
        IKeyValueStore store;
        await using (StoreNode stopped = await TestApiServer.StartStoreAsync(folder))
        {
            store = stopped.KeyValues!;
        }

        var time = new FakeTimeProvider();
        var trimmer = new ChangeLogTrimmer(
            store, new ObjectStorage(store, time), new(new() { Report = Note }, new FixedRoom()), NullLogger.Instance);
        using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        Task running = trimmer.RunAsync(stop.Token);
        while (_trouble.Length == 0 && !running.IsCompleted)
        {
            time.Advance(TimeSpan.FromSeconds(5));
            await Task.Delay(10);
        }

        await stop.CancelAsync();
        await Assert.ThatAsync(() => running, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(_trouble, Does.StartWith("old changes cannot be deleted"));
    }

    [TestCase(400)]
    [TestCase(-400)]
    public async Task Master_WithAWrongDate_ExpiresNothing_AndItsChangesAreNotTheOldestOrTheNewest(int days)
    {
        // A certificate would not be valid at that date.
        string tokens = Path.Combine(_folder, "tokens");
        await File.WriteAllTextAsync(tokens, "word,ann,1,system:masters");
        async Task WriteAsync(string prefix, TimeProvider time, long? bytesMax)
        {
            var stepped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var room = new FixedRoom();
            var history = new ObjectHistoryOptions { BytesMax = bytesMax, Report = _ => stepped.TrySetResult() };
            await using TestApiServer server = await TestApiServer.StartAsync(
                options => options with { History = history, StoreSpace = room, Time = time, TokenFile = tokens },
                _store.KeyValues);
            await stepped.Task.WaitAsync(TimeSpan.FromSeconds(30));
            for (int index = 0; index < 4 && bytesMax is null; index++)
            {
                await server.Anonymous.SendAsync(
                    HttpMethod.Post, Maps, MapOf($"{prefix}{index}", new('x', 250_000)), "Authorization: Bearer word");
            }
        }

        await WriteAsync("first", TimeProvider.System, null);
        await WriteAsync("second", new ShiftedTime { Date = TimeSpan.FromDays(days) }, null);
        await WriteAsync("third", TimeProvider.System, null);
        Assert.That(await ReadStoredAsync(_store.KeyValues!), Does.Contain("/first0/").And.Contain("/second0/"));

        await WriteAsync("", TimeProvider.System, 5 * Budget / 2);
        string left = await ReadStoredAsync(_store.KeyValues!);
        Assert.That(left, Does.Not.Contain("/first3/").And.Contain("/third0/"));
    }

    [Test]
    public async Task Expiry_AcrossRestartsAndServers_CountsTheTimeThatPassed_Once()
    {
        var time = TestObjects.Clock();
        ChangeExpiry Start() => new(_store.KeyValues!, TimeSpan.FromDays(1), time);
        ChangeExpiry[] servers = [];
        for (int hour = 0; hour <= 30; hour++, time.Advance(TimeSpan.FromHours(1)))
        {
            // Each restart loses the hour before it.
            if (hour % 10 == 0)
            {
                servers = [Start(), Start()];
            }

            foreach (ChangeExpiry server in servers)
            {
                Assert.That((await server.AdvanceAsync(CancellationToken.None)).IsOK);
                Assert.That(server.Expired.Value > 0, Is.EqualTo(hour >= 26), $"after {hour} hours");
            }
        }
    }

    // A retention of zero turns the history off, which clears it.
    [Test]
    public async Task Keys_OfAStranger_AreNeitherCountedNorDeleted([Values(0, 1)] int retentionMilliseconds)
    {
        string[] foreign =
        [
            "notes", "objects/configmaps/default/a/mine", "index/people/7fffffffffffff00/mine",
            "index/people/7fffffffffffff00/0300/configmaps/default/a", "index/others/7fffffffffffff00/300/a/b/c",
            "index/people/7ffff00000000000/999999999/a/b/c/d",
        ];
        await using (TestApiServer first = await StartAsync(new()))
        {
            await first.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("a", "recorded"));
            foreach (string key in foreign)
            {
                var put = new PutCommand(Encoding.UTF8.GetBytes(ChangeKey.Root + key), "!"u8.ToArray());
                await first.Store.PutAsync(put, CancellationToken.None);
            }

            await first.ExpectAsync(201, HttpMethod.Post, Maps, MapOf("b", "recorded"));
            Assert.That((await first.ListChangesAsync(OfMaps)).Texts("name", "omitted"), Is.EqualTo(["b ", "a "]));
        }

        await using TestApiServer second =
            await StartAsync(new() { Retention = TimeSpan.FromMilliseconds(retentionMilliseconds) });
        await Assert.ThatAsync(() => ReadStoredAsync(second.Store), Does.Not.Contain("recorded").After(30_000, 20));
        string left = await ReadStoredAsync(second.Store);
        Assert.That(foreign.Where(key => !left.Contains($"{key}!", StringComparison.Ordinal)), Is.Empty);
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
        new ChangeLogBudget(new(), new FixedRoom { Room = new(used << 20, quota << 20, disk << 20) }).Bytes >> 20,
        Is.EqualTo(mebibytes));

    [TestCase(1900, 10_000, 0)]
    [TestCase(2200, 10_000, 256)]
    [TestCase(0, -50, 0)]
    [TestCase(0, -150, 256)]
    public void History_Of100MiB_GivesWay_OnlyIfThatMakesRoom(long used, long disk, long mebibytes) => Assert.That(
        new ChangeLogBudget(new(), new FixedRoom { Room = new(used << 20, 2048L << 20, disk << 20) })
            .BytesKept(100 << 20),
        Is.EqualTo(mebibytes << 20));

    [TestCase(0, 0, 16)]
    [TestCase(0, 16, 2)]
    [TestCase(1900, 0, 0)]
    public void Budget_InAnExternalStore_FollowsItsReport(long used, long quota, long mebibytes)
    {
        var budget = new ChangeLogBudget(new(), null);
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

    private void Note(HistoryTrouble? trouble) => _trouble = trouble?.Text ?? "";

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
