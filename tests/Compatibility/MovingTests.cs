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
    public void DataDirectory_WhoseLogIsElsewhere_IsImportedOnlyWithIt()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using var store = new StoreProcess();
        etcd.Etcdctl("put", "a", "1").RequireSuccess();
        string[] expected = Content(etcd);
        etcd.Stop();
        string log = Path.Combine(etcd.DataDirectory, "elsewhere");
        Directory.Move(Path.Combine(etcd.DataDirectory, "member", "wal"), log);
        string[] import = ["import", etcd.DataDirectory, "--data-dir", store.DataDirectory];
        Assert.That(KeelsonTool.Run(import).Errors, Does.Contain("name its directory with --wal-dir"));
        KeelsonTool.Run([.. import, "--wal-dir", log]).RequireSuccess();
        store.Start();
        Assert.That(Content(store), Is.EqualTo(expected));
    }

    [Test]
    public void Files_ThatEtcdLeftAtATakeover_AreNeitherImportedNorRestored()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using var store = new StoreProcess();
        etcd.Stop();
        Directory.CreateDirectory(store.DataDirectory);
        Directory.Move(Path.Combine(etcd.DataDirectory, "member"), Path.Combine(store.DataDirectory, "member"));
        store.Start();
        store.Stop();
        string database = Path.Combine(store.DataDirectory, "member", "snap", "db");
        string[][] commands =
        [
            ["import", $"{store.DataDirectory}/"],
            ["import", database, "--skip-hash-check"],
            ["store", "snapshot", "restore", database, "--skip-hash-check"],
        ];
        foreach (string[] command in commands)
        {
            string errors = KeelsonTool.Run([.. command, "--data-dir", Path.Combine(etcd.DataDirectory, "new")]).Errors;
            Assert.That(errors, Does.Contain("lacks the writes since"));
        }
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
