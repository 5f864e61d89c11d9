using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.Storage;

/// <summary>
/// Goal: the configured interval of history is kept, less if much is written, and several servers compact as one.
/// </summary>
[Category("Long")]
public sealed class RevisionCompactorTests
{
    private const int BytesMax = 100_000;

    private static readonly byte[] Key = "/registry/history"u8.ToArray();
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _time = TestObjects.Clock();
    private TestApiServer _server = null!;

    [SetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [TearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Step_ForgetsWhatWasBeforeTheLastStep()
    {
        RevisionCompactor compactor = Create();
        Revision old = await PutAsync();
        Revision current = await PutAsync();
        await compactor.StepAsync(CancellationToken.None);
        Revision young = await PutAsync();
        Assert.That(await IsKeptAsync(old), Is.True);

        await compactor.StepAsync(CancellationToken.None);
        Assert.That((await IsKeptAsync(old), await IsKeptAsync(current), await IsKeptAsync(young)),
            Is.EqualTo((false, false, true)));
    }

    [Test]
    public async Task Step_OfTwoServers_IsOneServersUntilItLeaves()
    {
        RevisionCompactor first = Create();
        RevisionCompactor second = Create();
        await first.StepAsync(CancellationToken.None);
        Revision between = await PutAsync();
        await second.StepAsync(CancellationToken.None);
        await first.StepAsync(CancellationToken.None);
        await second.StepAsync(CancellationToken.None);
        Assert.That(await IsKeptAsync(between), Is.True);

        await second.StepAsync(CancellationToken.None);
        Assert.That(await IsKeptAsync(between), Is.False);
    }

    [Test]
    public async Task Look_WhenLittleIsWritten_StepsOnceAnInterval()
    {
        RevisionCompactor compactor = Create(() => 0);
        _time.Advance(Interval);
        await compactor.CheckAsync(CancellationToken.None);
        Revision old = await PutAsync();
        await PutAsync();
        _time.Advance(Interval);
        await compactor.CheckAsync(CancellationToken.None);
        _time.Advance(Interval - TimeSpan.FromSeconds(1));
        await compactor.CheckAsync(CancellationToken.None);
        Assert.That(await IsKeptAsync(old), Is.True);

        _time.Advance(TimeSpan.FromSeconds(1));
        await compactor.CheckAsync(CancellationToken.None);
        Assert.That(await IsKeptAsync(old), Is.False);
    }

    // The latest minutes always stay, because a client may list and then watch from the list's revision.
    [Test]
    public async Task Look_WhenMuchIsWritten_StepsEarlier_ButKeepsTheLatestMinutes()
    {
        long written = 0;
        RevisionCompactor compactor = Create(() => written += BytesMax);
        _time.Advance(RevisionCompactor.RetentionMin);
        await compactor.CheckAsync(CancellationToken.None);
        Revision old = await PutAsync();
        await PutAsync();
        _time.Advance(RevisionCompactor.RetentionMin);
        await compactor.CheckAsync(CancellationToken.None);
        _time.Advance(RevisionCompactor.RetentionMin - TimeSpan.FromSeconds(1));
        await compactor.CheckAsync(CancellationToken.None);
        Assert.That(await IsKeptAsync(old), Is.True);

        _time.Advance(TimeSpan.FromSeconds(1));
        await compactor.CheckAsync(CancellationToken.None);
        Assert.That(await IsKeptAsync(old), Is.False);
    }

    // The watch cache counts these bytes.
    [Test]
    public async Task History_OfManyBytes_Goes_WhileAYoungWatchGoesOn()
    {
        var storage = new ObjectStorage(_server.Store, TimeProvider.System);
        ServedKinds kinds = KindTable.Create(_time);
        await using var cacher = new Cacher(storage, kinds.All, 0, TimeProvider.System, NullLogger.Instance);
        cacher.Start();
        await cacher.WaitAsync(new Revision(1), TestTimeout, CancellationToken.None);
        RevisionCompactor compactor = Create(() => cacher.WrittenBytes);
        Revision old = await PutAsync();
        await WriteMuchAsync(cacher, compactor);
        Assert.That(await IsKeptAsync(old), Is.True);

        Revision young = await PutAsync();
        await using IAsyncEnumerator<WatchReply> watch =
            storage.WatchAsync(Key, young, null, CancellationToken.None).GetAsyncEnumerator();
        Assert.That(await watch.MoveNextAsync(), Is.True);
        Revision last = await WriteMuchAsync(cacher, compactor);
        Assert.That((await IsKeptAsync(old), await IsKeptAsync(young)), Is.EqualTo((false, true)));
        for (Revision seen = young; seen < last;)
        {
            Assert.That(await watch.MoveNextAsync(), Is.True);
            foreach (WatchEvent happened in watch.Current.Events)
            {
                Assert.That(happened.Previous!.ModRevision, Is.EqualTo(seen), "none is left out");
                seen = happened.Current.ModRevision;
            }
        }
    }

    // A full store refuses to write the counter. Without an exception for that, only an operator could free space.
    [Test]
    public async Task Step_OfAFullStore_MakesRoom()
    {
        string directory = Directory.CreateTempSubdirectory("keelson-full-").FullName;
        string[] quota = ["--quota-backend-bytes", "4000000"];
        await using (StoreNode node = await TestApiServer.StartStoreAsync(directory, quota))
        {
            IKeyValueStore store = node.KeyValues!;
            RevisionCompactor compactor = Create(store: store);
            Revision old = await PutAsync(store: store);
            await compactor.StepAsync(CancellationToken.None);
            RpcStatus status = RpcStatus.OK;
            while (status.IsOK)
            {
                status = (await store.PutAsync(new PutCommand(Key, new byte[100_000]), CancellationToken.None)).Status;
            }

            Assert.That(status, Is.EqualTo(EtcdErrors.NoSpace));
            Assert.That(await IsKeptAsync(old, store), Is.True);
            await compactor.StepAsync(CancellationToken.None);
            Assert.That(await IsKeptAsync(old, store), Is.False);
        }

        Directory.Delete(directory, recursive: true);
    }

    [Test]
    public async Task Run_WithAnExtremeInterval_WorksUntilItIsCancelled([Values(0.01, 1e9)] double seconds)
    {
        var compactor = new RevisionCompactor(_server.Store, _time, NullLogger.Instance)
        {
            Interval = TimeSpan.FromSeconds(seconds),
            Written = static () => 0,
        };
        await Assert.ThatAsync(
            () => compactor.RunAsync(new CancellationToken(canceled: true)),
            Throws.InstanceOf<OperationCanceledException>());
    }

    private RevisionCompactor Create(Func<long>? written = null, IKeyValueStore? store = null) => new(
        store ?? _server.Store, _time, NullLogger.Instance)
    {
        Interval = Interval,
        BytesMax = BytesMax,
        Written = written ?? (static () => 0),
    };

    /// <summary>Writes enough to cause a compaction at the next check.</summary>
    private async Task<Revision> WriteMuchAsync(Cacher cacher, RevisionCompactor compactor)
    {
        Revision last = default;
        for (int written = 0; written < BytesMax / 2; written += 10_000)
        {
            last = await PutAsync(new byte[10_000]);
        }

        await cacher.WaitAsync(last, TestTimeout, CancellationToken.None);
        _time.Advance(RevisionCompactor.RetentionMin);
        await compactor.CheckAsync(CancellationToken.None);
        return last;
    }

    private async Task<Revision> PutAsync(byte[]? value = null, IKeyValueStore? store = null)
    {
        RpcResult<PutReply> put =
            await (store ?? _server.Store).PutAsync(new PutCommand(Key, value ?? Key), CancellationToken.None);
        return put.Value!.Header.Revision;
    }

    private async Task<bool> IsKeptAsync(Revision revision, IKeyValueStore? store = null)
    {
        RpcResult<RangeReply> read = await (store ?? _server.Store).RangeAsync(
            new RangeCommand(KeyBounds.Single(Key)) { Revision = revision }, CancellationToken.None);
        Assert.That(read.Status, Is.EqualTo(RpcStatus.OK).Or.EqualTo(EtcdErrors.Compacted));
        read.Value?.Dispose();
        return read.IsOK;
    }
}
