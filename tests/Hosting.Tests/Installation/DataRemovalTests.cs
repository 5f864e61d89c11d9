using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Manifests;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Backups;
using Keelson.Machines.Installation;

namespace Keelson.Hosting.Tests.Installation;

/// <summary>Goal: leaving and uninstalling delete all that a machine has written, and nothing else.</summary>
[Category("Long")]
internal sealed class DataRemovalTests : HostFixture
{
    private static readonly string[] Strangers =
    [
        "backups/database.sql", "backups/m1-20200101T000000Z.tar", "containerd/io.containerd.metadata.v1.bolt/meta.db",
        "images/vm.qcow2", "manifests/README.md", "node/seccomp/mine.json", "pki/etcd/ca.key", "pki/mine.key",
        "replaced-parts/list", "store/notes", "mine.kubeconfig", "admin.kubeconfig.copy", "troubles/mine",
    ];

    /// <summary>The machine has used these, and people may have no other copy.</summary>
    private static readonly string[] Inputs = ["images/web.tar", "manifests/shop.yaml"];

    private string Data => Path.Combine(Root, "data");

    [Test]
    public async Task DataDirectory_IsDeletedWhole()
    {
        await UseAsync();
        Array.ForEach(["store/verdict", "store/committed", "store/rejoin"], name => Write(name));
        string[] ofNode = ["pods/uid/token", "objects.json", "offline", "network", "copy", "left"];
        Array.ForEach(ofNode, name => Write($"node/{name}"));
        Array.ForEach(Inputs, name => File.Delete(Path.Combine(Data, name)));
        Assert.That(new DataRemoval(Data).Run(), Is.Empty);
        Assert.That(Data, Does.Not.Exist);
    }

    [Test]
    public async Task DataDirectory_WithStrangersFiles_KeepsExactlyThose()
    {
        await UseAsync();
        string other = Path.Combine(Root, "other");
        const string OtherBackup = "backups/m1-20210101T000000Z.tar";
        await using (await StartAsync(Options with { DataDirectory = other }))
        {
            await BackUpAsync(other, Path.Combine(Data, OtherBackup));
        }

        Array.ForEach(Strangers, name => Write(name));

        Assert.That(new DataRemoval(Data).Run(), Does.Contain("pki").And.Not.Contain("machine.lock"));
        Assert.That(ListFiles(), Is.EquivalentTo([.. Strangers, .. Inputs, OtherBackup]));
    }

    [Test]
    public async Task Backup_WithWritesThatTheClusterHasLost_Stays_AlsoIfNoMasterHasNoticedIt()
    {
        await UseAsync();
        SavedBackup later = BackupHead.ListIn(new BackupFolder($"{Data}/backups", "m1")).Single();
        HintFile.BackupLineage.Write(Data, new BackupLineage(later.Cluster.Id, Start: 1, Made: []).ToLines());

        Assert.That(new DataRemoval(Data).Run(), Does.Contain("backups").And.Contain("later-backups"));
        await new ClusterRestore(Clock).RunAsync(later.Place, Data, default);
        Assert.That(OwnFiles.HasStore(Data));
    }

    [Test]
    public void Directory_OfOthers_IsNoDataDirectory()
    {
        Array.ForEach([.. Strangers, "admin.kubeconfig", "machine.json", "store/lock"], name => Write(name));
        Assert.That(OwnFiles.IsDataDirectory(Data), Is.False);
    }

    [Test]
    public async Task Leaving_KeepsStrangersFiles_AndNothingThatPassesForACluster()
    {
        await UseAsync();
        Array.ForEach(Strangers, name => Write(name));

        MachineLife.In(Data).Clear();

        Assert.That(OwnFiles.HasStore(Data), Is.False);
        Assert.That($"{Data}/pki", Does.Not.Exist);
        Assert.That(
            ListFiles(), Is.SupersetOf(Strangers.Select(static name => name.Replace("pki/", "pki.kept-1/", default))));
        Assert.That(Directory.GetFiles($"{Data}/pki.kept-1"), Has.Length.EqualTo(1));
    }

    private Task BackUpAsync(string directory, string file) =>
        new ClusterBackup(new HostContext(Clock), new Progress<ulong>()).RunAsync(directory, file, default);

    /// <summary>A master that has made a backup and was restored from it, and the files of its node.</summary>
    private async Task UseAsync()
    {
        var backups = new BackupFolder($"{Data}/backups", "m1");
        Write("manifests/shop.yaml", "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}");
        Directory.CreateDirectory(backups.Folder);
        var options = Options with { DataDirectory = Data, ManifestDirectory = $"{Data}/manifests" };
        await using (await StartAsync(options with { RotatesKeys = true, EncryptsSecrets = true }))
        {
            await AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => ManifestResult.ReadAll(Data) is [{ Error: "" }]);
            await BackUpAsync(Data, backups.PathOf(Clock.GetUtcNow()));
        }

        // The restore sets these aside, and the node writes them again.
        string[] hints = [HintFile.Masters.Name, HintFile.Detour.Name];
        Array.ForEach(hints, name => Write(name));
        await new ClusterRestore(Clock).RunAsync(Directory.GetFiles(backups.Folder).Single(), Data, default);
        Array.ForEach(hints, name => Write(name));
        new BackupResult(backups, backups.FindTimes("").Single(), "").Write(Data, Assert.Fail);
        new Troubles(Data, Assert.Fail).Report("some", new Trouble("topic", "text", "advice"));
        Write("containerd/config.toml", new OwnContainerd(Data).Configure(usesSystemd: true, mayProtect: true));
        Write("node/imported", "4 2030-01-01T00:00:00Z web.tar");
        Array.ForEach(
            ["containerd/root/blob", "images/web.tar", "node/pods/a/hosts", "node/volumes/b/c"], name => Write(name));
    }

    private void Write(string name, string text = "mine")
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(Data, name))!);
        File.WriteAllText(Path.Combine(Data, name), text);
    }

    private IEnumerable<string> ListFiles() =>
        Directory.GetFiles(Data, "*", SearchOption.AllDirectories).Select(path => Path.GetRelativePath(Data, path));
}
