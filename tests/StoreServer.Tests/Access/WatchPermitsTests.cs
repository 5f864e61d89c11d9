using Keelson.Etcd;
using Keelson.StoreServer.Access;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>A watch that is created while those of its stream are judged anew.</summary>
internal sealed class WatchPermitsTests
{
    /// <summary>It was permitted before the change, which may have taken the permission away.</summary>
    [Test]
    public async Task Watch_AddedDuringARenewal_IsJudgedAnew()
    {
        await using ProtectedNode node = await ProtectedNode.StartAsync();
        await node.GrantAsync("/seen", Permission.Types.Type.Read);
        var call = new AnnsCall();
        var permits = new WatchPermits(GuardOf(node), call);
        permits.Add(1, await permits.AuthorizeAsync("/open"u8.ToArray(), default));
        WatchPermit late = await permits.AuthorizeAsync("/seen"u8.ToArray(), default);
        await node.RevokeAsync("/seen");
        call.OnIdentify = () => permits.Add(2, late);
        Assert.That(await permits.RenewAsync(), Is.True);
        Assert.That(permits.IsCurrent, Is.False);
    }

    /// <summary>Nobody was asked who calls, because there were no users.</summary>
    [Test]
    public async Task Watch_FromBeforeThereWereUsers_AddedDuringARenewal_EndsTheStream()
    {
        await using ProtectedNode node = await ProtectedNode.StartAsync();
        await node.CallAsync(node.Root, "AuthDisable", new AuthDisableRequest());
        var call = new AnnsCall();
        var permits = new WatchPermits(GuardOf(node), call);
        WatchPermit late = await permits.AuthorizeAsync("/seen"u8.ToArray(), default);
        await node.CallAsync("", "AuthEnable", new AuthEnableRequest());
        permits.Add(1, await permits.AuthorizeAsync("/open"u8.ToArray(), default));
        call.OnIdentify = () => permits.Add(2, late);
        Assert.That(await permits.RenewAsync(), Is.True);
        Assert.That(permits.IsCurrent, Is.False);
        Assert.That(await permits.RenewAsync(), Is.False);
    }

    private static AccessGuard GuardOf(ProtectedNode node) =>
        new(new OneMember(node.Node.Node.Engine), new NoTokens(), trustsCertificates: true);
}
