using System.Net;
using System.Text.Json;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>Goal: import and mirror cope with a real etcd that still runs, has users or is cut off.</summary>
public sealed class MovingTests
{
    [Test]
    public void DataDirectory_IsImported_WhenItsEtcdHasStopped()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using var store = new StoreProcess();
        etcd.Etcdctl("put", "a", "1").RequireSuccess();
        string[] expected = Content(etcd);
        string[] import = ["import", etcd.DataDirectory, "--data-dir", store.DataDirectory];
        Assert.That(KeelsonTool.Run(import).Errors, Does.Contain("etcd still runs on"));
        etcd.Stop();
        KeelsonTool.Run(import).RequireSuccess();
        store.Start();
        Assert.That(Content(store), Is.EqualTo(expected));
    }

    [Test]
    public void Mirror_OfAnEtcdWithUsers_GoesOnAfterABrokenConnection()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using StoreProcess store = StoreProcess.StartNew();
        etcd.Etcdctl("user", "add", "root:secret").RequireSuccess();
        etcd.Etcdctl("user", "grant-role", "root", "root").RequireSuccess();
        etcd.Etcdctl("auth", "enable").RequireSuccess();
        using var link = new BreakableLink(IPEndPoint.Parse(etcd.Endpoint));
        string[] flags = ["mirror", "--endpoints", $"{link.EndPoint}", store.Endpoint];
        Assert.That(KeelsonTool.Run(flags).Errors, Does.Contain("user name is empty; it requires authentication"));

        using RunningCommand mirror = RunningCommand.Start(PeerPrograms.Keelson([.. flags, "--user", "root:secret"]));
        Assert.That(mirror.WaitForErrors("following: "));
        link.Break();
        etcd.Etcdctl("put", "a", "1", "--user", "root:secret").RequireSuccess();
        Assert.That(mirror.WaitForErrors("retrying"));
        link.Repair();
        Assert.That(() => store.Etcdctl("get", "a").Output, Is.EqualTo("a\n1\n").After(20_000, 100));
    }

    /// <summary>Every key with its value, lease, version and revisions.</summary>
    private static string[] Content(EtcdApiProcess server)
    {
        string json = server.Etcdctl("get", "", "--prefix", "-w", "json").RequireSuccess();
        return
        [
            .. JsonElement.Parse(json).GetProperty("kvs").EnumerateArray()
                .Select(static pair => pair.GetRawText()),
        ];
    }
}
