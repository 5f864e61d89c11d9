using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>
/// Ann's calls about a lease, to which others attach a key after she was permitted to make them and before it happens.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ChangingLeasesTests
{
    private const long Lease = 5;

    private ProtectedNode _node = null!;

    private StoreEngine Engine => _node.Node.Node.Engine;

    [SetUp]
    public async Task SetUp()
    {
        _node = await ProtectedNode.StartAsync();
        await _node.GrantAsync("/read", Permission.Types.Type.Read);
        await _node.TryAsync(
            _node.Root, "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = Lease, TTL = 3600 });
    }

    [TearDown]
    public async Task TearDown() => await _node.DisposeAsync();

    [TestCase("/closed/new", StoreError.ConditionFailed)]
    [TestCase("/read", StoreError.ConditionFailed)]
    [TestCase("/open", StoreError.None)]
    public async Task Revocation_OfALeaseWithANewKey_DependsOnTheKey(string key, StoreError outcome)
    {
        var revocation = new LeaseRevokeRequest { ID = Lease };
        IPermittedCall call = await PermitAsync("/etcdserverpb.Lease/LeaseRevoke", revocation);
        await AttachAsync(key);
        Assert.That(await ApplyAsync(call, RequestKind.LeaseRevoke, revocation), Is.EqualTo(outcome));
        Assert.That(Exists(key), Is.EqualTo(outcome != StoreError.None));
    }

    /// <summary>She could not end the lease of her own key.</summary>
    [TestCase("/closed/new", StoreError.ConditionFailed)]
    [TestCase("/blind", StoreError.None)]
    public async Task Put_WithALeaseWithANewKey_DependsOnTheKey(string key, StoreError outcome)
    {
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("/open"), Lease = Lease };
        IPermittedCall call = await PermitAsync("/etcdserverpb.KV/Put", put);
        await AttachAsync(key);
        Assert.That(await ApplyAsync(call, RequestKind.Put, put), Is.EqualTo(outcome));
    }

    [TestCase("/closed/new", false)]
    [TestCase("/blind", false)]
    [TestCase("/read", true)]
    public async Task TimeToLive_WithANewKey_ShowsOnlyWhatMayBeRead(string key, bool isShown)
    {
        IPermittedCall call = await PermitAsync(
            "/etcdserverpb.Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = Lease, Keys = true });
        await AttachAsync(key);
        IReadOnlyCollection<byte[]> keys = new LeaseKeys(Engine).KeysOf(Lease);
        Assert.That(keys, Has.Count.EqualTo(1));
        Assert.That(ServedStore.MayRead((RpcCall)call, keys), Is.EqualTo(isShown));
    }

    /// <summary>With so many ranges, the request carries only those that had a key.</summary>
    [Test]
    public async Task Revocation_ByAUserWithManyRanges_IsApplied()
    {
        for (int number = 0; number < 110; number++)
        {
            await _node.GrantAsync($"/many/{number}", Permission.Types.Type.Write);
        }

        await AttachAsync("/many/7");
        await AttachAsync("/many/105");
        var revocation = new LeaseRevokeRequest { ID = Lease };
        IPermittedCall call = await PermitAsync("/etcdserverpb.Lease/LeaseRevoke", revocation);
        Assert.That(call.LeaseConditions.Length, Is.InRange(1, 100));
        Assert.That(await ApplyAsync(call, RequestKind.LeaseRevoke, revocation), Is.EqualTo(StoreError.None));
    }

    private async Task<IPermittedCall> PermitAsync(string path, IMessage request)
    {
        var guard = new AccessGuard(new OneMember(Engine), new NoTokens(), trustsCertificates: true);
        var call = new AuthorizedCall(new AnnsCall());
        Assert.That(
            await guard.AuthorizeAsync(call, AccessRules.Of(path) with { IsCurrent = static _ => false },
            request.ToByteArray()), Is.EqualTo(RpcStatus.OK));
        return call;
    }

    private async Task AttachAsync(string key) => Assert.That(
        await _node.TryAsync(
            _node.Root, "/etcdserverpb.KV/Put", new PutRequest { Key = ByteString.CopyFromUtf8(key), Lease = Lease }),
        Is.EqualTo(RpcStatus.OK));

    private async Task<StoreError> ApplyAsync(IPermittedCall call, RequestKind kind, IMessage request)
    {
        byte[] conditional = call.Condition(kind, request.ToByteArray());
        return (await Engine.ProposeAsync(RequestKind.Conditional, conditional, null)).Error;
    }

    private bool Exists(string key) =>
        new LeaseKeys(Engine).KeysOf(Lease).Any(held => held.SequenceEqual(ByteString.CopyFromUtf8(key)));
}
