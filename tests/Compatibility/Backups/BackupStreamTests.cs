using System.Text.Json;
using Keelson.Compatibility.Grpc;
using Keelson.Compatibility.Processes;
using Keelson.Simulation;
using Keelson.Simulation.Model;

namespace Keelson.Compatibility.Backups;

/// <summary>Backups moved between our server and etcd, with our tools and theirs.</summary>
public sealed class BackupStreamTests
{
    private const int Steps = 60;
    private string _directory = "";

    private string Backup => Path.Combine(_directory, "backup");

    [SetUp]
    public void CreateDirectory() => _directory = Directory.CreateTempSubdirectory("keelson-backup-").FullName;

    [TearDown]
    public void RemoveDirectory() => Directory.Delete(_directory, recursive: true);

    // Goal: a cluster can be moved from etcd to this store with the same keys, revisions and HashKV at every readable
    // revision.
    [TestCase(21ul)]
    [TestCase(22ul)]
    public async Task RealBackup_RestoredByUs_ServesTheSame(ulong seed)
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        RandomHistory history = await RunAsync(etcd, seed);
        etcd.Etcdctl("snapshot", "save", Backup).RequireSuccess();
        using StoreProcess store = KeelsonTool.StartRestored(
            Backup, "--name", "default", "--initial-cluster-token", "t");
        await RequireEqualAsync(store, etcd, history);
    }

    // Goal: the way back works too.
    [TestCase(23ul)]
    [TestCase(24ul)]
    public async Task OurBackup_RestoredByEtcdutl_ServesTheSame(ulong seed)
    {
        using StoreProcess store = StoreProcess.StartNew();
        RandomHistory history = await RunAsync(store, seed);
        store.Etcdctl("snapshot", "save", Backup).RequireSuccess();
        Assert.That(Status(KeelsonTool.Run, "store"), Is.EqualTo(Status(RunEtcdutl, null)));
        using EtcdProcess etcd = EtcdProcess.StartRestored(Backup);
        await RequireEqualAsync(store, etcd, history);
    }

    // Goal: our tool saves the same backup from etcd as etcdctl, and vice versa.
    [Test]
    public async Task Save_ByOurTool_IsWhatEtcdctlSaves()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        await RunAsync(etcd, 25);
        string theirs = Path.Combine(_directory, "theirs");
        etcd.Etcdctl("snapshot", "save", theirs).RequireSuccess();
        string said = KeelsonTool.Run(
            "store", "snapshot", "save", Backup, "--endpoint", etcd.Endpoint).RequireSuccess();
        Assert.That(said, Does.Contain($"Snapshot saved at {Backup}"));
        Assert.That(Status(KeelsonTool.Run, "store", Backup), Is.EqualTo(Status(KeelsonTool.Run, "store", theirs)));
        RequireSameStatus();
    }

    [Test]
    public void Restore_WithBump_CountsLikeEtcdutl()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        etcd.Etcdctl("put", "a", "1").RequireSuccess();
        etcd.Etcdctl("put", "a", "2").RequireSuccess();
        etcd.Etcdctl("snapshot", "save", Backup).RequireSuccess();
        string[] bump = ["--bump-revision", "1000", "--mark-compacted"];
        using EtcdProcess theirs = EtcdProcess.StartRestored(Backup, bump);
        using StoreProcess ours = KeelsonTool.StartRestored(Backup, bump);
        foreach (EtcdApiProcess server in new EtcdApiProcess[] { theirs, ours })
        {
            using JsonDocument response = JsonDocument.Parse(
                server.Etcdctl("get", "a", "-w", "json").RequireSuccess());
            Assert.That(
                response.RootElement.GetProperty("header").GetProperty("revision").GetInt64(),
                Is.EqualTo(1003), server.GetType().Name);
            server.Etcdctl("put", "a", "3").RequireSuccess();
            Assert.That(
                server.Etcdctl("get", "a", "--rev", "3").Errors,
                Does.Contain("mvcc: required revision has been compacted"), server.GetType().Name);
        }

        // A backup that etcd saves after a revision bump can be restored here.
        string again = Path.Combine(_directory, "again");
        theirs.Etcdctl("snapshot", "save", again).RequireSuccess();
        using StoreProcess restored = KeelsonTool.StartRestored(again);
        Assert.That(restored.Etcdctl("get", "a", "--print-value-only").RequireSuccess().Trim(), Is.EqualTo("3"));
    }

    // Goal: data that was protected by passwords stays so, and whoever restores it hears of it.
    [Test]
    public void RealBackup_WithUsers_IsRestoredWithThem()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        etcd.Etcdctl("put", "a", "1").RequireSuccess();
        etcd.Etcdctl("user", "add", "root:secret").RequireSuccess();
        etcd.Etcdctl("user", "grant-role", "root", "root").RequireSuccess();
        etcd.Etcdctl("auth", "enable").RequireSuccess();
        etcd.Etcdctl("snapshot", "save", Backup, "--user", "root:secret").RequireSuccess();
        ProcessResult restored = KeelsonTool.Run(
            "store", "snapshot", "restore", Backup, "--data-dir", Path.Combine(_directory, "restored"));
        Assert.That(restored.RequireSuccess(), Does.Contain("restored revision 2: 1 versions"));
        Assert.That(restored.Errors, Does.StartWith("authentication was enabled in the backup: "));
    }

    private static async Task<RandomHistory> RunAsync(EtcdApiProcess server, ulong seed)
    {
        using var connection = new EtcdConnection(server.Endpoint);
        var history = new RandomHistory(connection, new SeededRandom(seed));
        for (int step = 0; step < Steps; step++)
        {
            await history.StepAsync();
        }

        return history;
    }

    private void RequireSameStatus() =>
        Assert.That(Status(KeelsonTool.Run, "store", Backup), Is.EqualTo(Status(RunEtcdutl, null, Backup)));

    private static ProcessResult RunEtcdutl(string[] arguments) =>
        RunningCommand.Run(PeerPrograms.Etcdutl, arguments);

    /// <summary>
    /// Hash, revision and size of our backup. It has a storage version; for such files etcdutl 3.6 counts keys
    /// differently than 3.5.
    /// </summary>
    private string Status(Func<string[], ProcessResult> run, string? group)
    {
        string[] command = [.. group is null ? Array.Empty<string>() : [group], "snapshot", "status", Backup];
        string[] words = run(command).RequireSuccess().Trim().Split(", ");
        return string.Join(", ", words[0], words[1], words[3]);
    }

    private static string Status(Func<string[], ProcessResult> run, string? group, string file)
    {
        string[] command = [.. group is null ? Array.Empty<string>() : [group], "snapshot", "status", file, "-w"];
        return run([.. command, "table"]).RequireSuccess() + run([.. command, "simple"]).RequireSuccess();
    }

    private static async Task RequireEqualAsync(StoreProcess store, EtcdProcess etcd, RandomHistory history)
    {
        using var ours = new EtcdConnection(store.Endpoint);
        using var theirs = new EtcdConnection(etcd.Endpoint);
        // Of the compact revision a running etcd may return an older hash.
        for (long revision = Math.Max(history.CompactRevision, 1); revision <= history.Revision; revision++)
        {
            var everything = new Operation.Range("\0", "\0") { Revision = revision };
            OperationResult expected = await theirs.SendAsync(everything);
            Assert.That(expected.Error, Is.EqualTo(EtcdError.None), $"revision {revision}");
            Assert.That(await ours.SendAsync(everything), Is.EqualTo(expected), $"revision {revision}");
            if (revision > history.CompactRevision)
            {
                uint hash = await theirs.HashKVAsync(revision);
                Assert.That(await ours.HashKVAsync(revision), Is.EqualTo(hash), $"revision {revision}");
            }
        }
    }
}
