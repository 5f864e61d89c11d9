using System.Text;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.WatchCache;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Objects.RbacV1;
using Keelson.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>Goal: listeners of the watch cache have the state of the store, whatever happened in between.</summary>
[Category("Long")]
public sealed class CacheListenerTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private TestApiServer _server = null!;
    private InterruptedStore _store = null!;
    private RbacCache _rbac = null!;
    private Cacher _cacher = null!;
    private RecordingLoggers _log = null!;

    [SetUp]
    public async Task StartCacher()
    {
        _server = await TestApiServer.StartAsync();
        await _server.GrantAsync("clusterrole old\n get urls: /old");
        IKeyValueStore store = InterruptedStore.Over(_server.Store);
        _store = (InterruptedStore)store;
        var storage = new ObjectStorage(store, TimeProvider.System);
        ServedKinds kinds = KindTable.Create(TimeProvider.System);
        _rbac = new RbacCache(storage, kinds, TimeProvider.System, NullLogger.Instance);
        _log = new RecordingLoggers();
        _cacher = new Cacher(storage, kinds.All, 1 << 20, TimeProvider.System, _log.CreateLogger(""));
        _cacher.Start(_rbac);
        await _cacher.WaitAsync(new Revision(1), TestTimeout, CancellationToken.None);
    }

    [TearDown]
    public async Task StopCacher()
    {
        await _cacher.DisposeAsync();
        await _server.DisposeAsync();
        _log.Dispose();
    }

    // After an interruption the store delivers the missed events; if it has compacted them, everything is read anew.
    [Test]
    public async Task Policy_AfterAnInterruption_HasWhatHappenedMeanwhile([Values] bool hasForgotten)
    {
        Assert.That((Has("old"), Has("new")), Is.EqualTo((true, false)));
        await _server.GrantAsync("clusterrole new\n get urls: /new");
        await _server.SendAsync(HttpMethod.Delete, "/apis/rbac.authorization.k8s.io/v1/clusterroles/old");
        Revision last = await PutAsync("/registry/last", "");
        _store.Interrupt(hasForgotten ? EtcdErrors.Compacted : EtcdErrors.ServerStopped);
        Assert.That(await _cacher.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
        Assert.That((Has("old"), Has("new")), Is.EqualTo((false, true)));
    }

    [Test]
    public async Task Outage_OfTheStore_DoesNotFloodTheLog()
    {
        Revision last = await PutAsync("/registry/last", "");
        _store.Failures = 10;
        _store.Interrupt(EtcdErrors.NoLeader);
        Assert.That(await _cacher.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
        Assert.That(_log.Lines, NUnit.Framework.Has.Count.InRange(1, _store.Failures - 1));
    }

    // A watch that begins in the past reports the store's revision before the first event.
    [Test]
    public async Task Hub_WhoseWatchStandsAgain_HasReachedNothingNew()
    {
        Revision before = _cacher.Reached;
        Revision? standing = null;
        _store.Taken = () => standing ??= _cacher.Reached;
        Revision last = await PutAsync("/registry/last", "");
        _store.Interrupt(EtcdErrors.ServerStopped);
        Assert.That(await _cacher.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
        Assert.That(standing, Is.EqualTo(before));
    }

    [Test]
    public async Task Hub_ThatMeetsABug_BeginsAnew()
    {
        await _server.GrantAsync("clusterrole new\n get urls: /new");
        Revision last = await PutAsync("/registry/last", "");
        _store.Taken = () =>
        {
            _store.Taken = static () => { };
            throw new InvalidOperationException("a bug");
        };
        _store.Interrupt(EtcdErrors.ServerStopped);
        Assert.That(await _cacher.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
        Assert.That(Has("new"));
    }

    // Invalid objects can be written by others; all watches depend on the watch cache.
    [Test]
    public async Task Hub_WithPolicyThatMakesNoSense_GoesOn([Values] bool hasForgotten)
    {
        Revision last = default;
        foreach (string kind in (string[])["clusterroles", "clusterrolebindings", "roles", "rolebindings"])
        {
            await PutAsync($"/registry/{kind}/a/b/c", "{}");
            await PutAsync($"/registry/{kind}/nulls", """{"metadata":null,"rules":null,"roleRef":null}""");
            last = await PutAsync($"/registry/{kind}/null", """{"rules":[null],"subjects":[null]}""");
        }

        _store.Interrupt(hasForgotten ? EtcdErrors.Compacted : EtcdErrors.ServerStopped);
        Assert.That(await _cacher.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
    }

    // What the watch cache missed is in the store's history, and no event tells them so.
    [Test]
    public async Task Watches_OfACacheThatBeginsAnew_AreWoken()
    {
        EventLog log = _cacher.CacheOf(_server.Kinds.Current.Find("", "v1", "pods")!).Log;
        var watch = new WatchSignal(new WatchScope("/registry/pods/"));
        log.Register(watch);
        Task woken = watch.WaitAsync().AsTask();
        _store.Interrupt(EtcdErrors.Compacted);
        Assert.That(async () => await woken.WaitAsync(TestTimeout), Throws.Nothing);
    }

    // A lease deletes many objects in one revision.
    [Test]
    public async Task IndexEntries_OfObjectsDeletedAtOnce_AreDropped()
    {
        _store.Interrupt(EtcdErrors.ServerStopped);
        await PutAsync("/registry/events/a/1", "{}");
        await PutAsync("/registry/events/a/2", "{}");
        SelectorIndex index = _cacher.CacheOf(_server.Kinds.Current.Find("", "v1", "events")!).Index;
        await index.BuildOnceAsync(CancellationToken.None);
        Assert.That(SpinWait.SpinUntil(() => index.Snapshot?.Count == 2, TestTimeout), Is.True);

        RpcResult<DeleteRangeReply> deleted = await _server.Store.DeleteRangeAsync(
            new DeleteRangeCommand(KeyBounds.Prefix("/registry/events/"u8.ToArray())), CancellationToken.None);
        await _cacher.WaitAsync(deleted.Value!.Header.Revision, TestTimeout, CancellationToken.None);
        Assert.That(index.Snapshot!.Count, Is.Zero);
    }

    private bool Has(string role) =>
        _rbac.Current.Roles.Find(new RoleRef { Kind = "ClusterRole", Name = role }, "") is not null;

    private async Task<Revision> PutAsync(string key, string value)
    {
        RpcResult<PutReply> put = await _server.Store.PutAsync(
            new PutCommand(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value)), CancellationToken.None);
        return put.Value!.Header.Revision;
    }
}
