using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using static Keelson.Etcd.DowngradeRequest.Types;

namespace Keelson.StoreServer.Tests.Handlers;

internal sealed class DowngradeHandlerTests
{
    [Test]
    public async Task Downgrade_ToTheVersionBefore_LastsUntilItIsCanceled()
    {
        await using TestNode node = await TestNode.StartAsync();
        Assert.That(
            await AskAsync(node, DowngradeAction.Enable, "3.4"), Is.EqualTo(EtcdErrors.DowngradeVersionInvalid));
        Assert.That(await AskAsync(node, DowngradeAction.Validate), Is.EqualTo(RpcStatus.OK));
        Assert.That(await AskAsync(node, DowngradeAction.Cancel), Is.EqualTo(EtcdErrors.NoDowngradeInProgress));

        Assert.That(await AskAsync(node, DowngradeAction.Enable), Is.EqualTo(RpcStatus.OK));
        Assert.That(await AskAsync(node, DowngradeAction.Enable), Is.EqualTo(EtcdErrors.DowngradeInProgress));
        StatusResponse status = await node.CallAsync(
            "/etcdserverpb.Maintenance/Status", new StatusRequest(), StatusResponse.Parser);
        Assert.That(status.DowngradeInfo, Is.EqualTo(new DowngradeInfo { Enabled = true, TargetVersion = "3.5.0" }));
        Assert.That(await VersionAsync(node), Does.EndWith("""cluster":"3.5.0","storage":"3.5.0"}"""));

        Assert.That(await AskAsync(node, DowngradeAction.Cancel), Is.EqualTo(RpcStatus.OK));
        Assert.That(await VersionAsync(node), Does.EndWith("""cluster":"3.6.0","storage":"3.6.0"}"""));
    }

    private static Task<string> VersionAsync(TestNode node) => node.Http.GetStringAsync(new Uri(node.Uri, "/version"));

    private static Task<RpcStatus> AskAsync(TestNode node, DowngradeAction action, string version = "3.5") =>
        node.SendBytesAsync(
            "/etcdserverpb.Maintenance/Downgrade",
            new DowngradeRequest { Action = action, Version = version }.ToByteArray());
}
