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

/// <summary>Goal: followers of the hub have the state of the store, whatever happened in between.</summary>
public sealed class ObjectFollowerTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private TestApiServer _server = null!;
    private InterruptedStore _store = null!;
    private PolicyView _policy = null!;
    private EventHub _hub = null!;

    [SetUp]
    public async Task StartHub()
    {
        _server = await TestApiServer.StartAsync();
        await _server.GrantAsync("clusterrole old\n get urls: /old");
        IKeyValueStore store = InterruptedStore.Over(_server.Store);
        _store = (InterruptedStore)store;
        var storage = new ObjectStorage(store, TimeProvider.System);
        ServedKinds kinds = KindTable.Create(TimeProvider.System);
        _policy = new PolicyView(storage, kinds, TimeProvider.System, NullLogger.Instance);
        _hub = new EventHub(storage, kinds.All, TimeProvider.System, NullLogger.Instance)
        {
            WindowBytesMax = 1 << 20,
        };
        _hub.Start(_policy);
        await _hub.WaitAsync(new Revision(1), TestTimeout, CancellationToken.None);
    }

    [TearDown]
    public async Task StopHub()
    {
        await _hub.DisposeAsync();
        await _server.DisposeAsync();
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
        Assert.That(await _hub.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
        Assert.That((Has("old"), Has("new")), Is.EqualTo((false, true)));
    }

    // A watch that begins in the past reports the store's revision before the first event.
    [Test]
    public async Task Hub_WhoseWatchStandsAgain_HasReachedNothingNew()
    {
        Revision before = _hub.Reached;
        Revision? standing = null;
        _store.Taken = () => standing ??= _hub.Reached;
        Revision last = await PutAsync("/registry/last", "");
        _store.Interrupt(EtcdErrors.ServerStopped);
        Assert.That(await _hub.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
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
        Assert.That(await _hub.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
        Assert.That(Has("new"));
    }

    // Invalid objects can be written by others; all watches depend on the hub.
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
        Assert.That(await _hub.WaitAsync(last, TestTimeout, CancellationToken.None), Is.True);
    }

    // What the hub missed is in the store's history, and no event tells them so.
    [Test]
    public async Task Watches_OfAHubThatBeginsAnew_AreWoken()
    {
        EventLog log = _hub.FeedOf(_server.Kinds.Current.Find("", "v1", "pods")!).Log;
        var watch = new WatchSignal(log.Prefix, exactKey: null);
        log.Register(watch);
        Task woken = watch.WaitAsync(long.MaxValue).AsTask();
        _store.Interrupt(EtcdErrors.Compacted);
        Assert.That(async () => await woken.WaitAsync(TestTimeout), Throws.Nothing);
    }

    // A lease deletes many objects in one revision.
    [Test]
    public async Task Headers_OfObjectsDeletedAtOnce_AreDropped()
    {
        _store.Interrupt(EtcdErrors.ServerStopped);
        await PutAsync("/registry/events/a/1", "{}");
        await PutAsync("/registry/events/a/2", "{}");
        HeaderIndex headers = _hub.FeedOf(_server.Kinds.Current.Find("", "v1", "events")!).Headers;
        headers.StartBuilding(CancellationToken.None);
        Assert.That(SpinWait.SpinUntil(() => headers.Root?.Count == 2, TestTimeout), Is.True);

        RpcResult<DeleteRangeReply> deleted = await _server.Store.DeleteRangeAsync(
            new DeleteRangeCommand(KeyBounds.Prefix("/registry/events/"u8.ToArray())), CancellationToken.None);
        await _hub.WaitAsync(deleted.Value!.Header.Revision, TestTimeout, CancellationToken.None);
        Assert.That(headers.Root!.Count, Is.Zero);
    }

    private bool Has(string role) =>
        _policy.Current.Roles.Find(new RoleRef { Kind = "ClusterRole", Name = role }, "") is not null;

    private async Task<Revision> PutAsync(string key, string value)
    {
        RpcResult<PutReply> put = await _server.Store.PutAsync(
            new PutCommand(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value)), CancellationToken.None);
        return put.Value!.Header.Revision;
    }
}
