using Keelson.Cli.Tests.Machines;
using Keelson.Client;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Upgrades;
using Keelson.Objects.CoreV1;
using Keelson.Processes;

namespace Keelson.Cli.Tests.Backups;

/// <summary>Goal: a cluster that is lost comes back on another machine, and nothing of the old one gets in.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Native")]
internal sealed class BackupCommandTests
{
    [Test]
    public async Task RestoredCluster_HasObjectsKeysAndFlags_TellsWatchersToList_AndTakesOnlyNewMasters()
    {
        using var machines = new LoopbackMachines();
        string file = $"{machines.DirectoryOf(1)}.tar";
        await machines.UpAsync(1, "--simulated-nodes", "0", "--cluster-cidr", "10.77.0.0/16");
        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        await WriteAsync(machines, 1, "saved");
        await SucceedAsync(machines, 2, "backup", file);
        Assert.That(new FileInfo(file).UnixFileMode, Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.That($"{file}.partial", Does.Not.Exist);
        string seen = await WriteAsync(machines, 1, "lost");
        await machines[1].KillAsync();
        await machines[2].KillAsync();
        Assert.That((await machines.RunAsync(2, "backup", file)).Text, Does.Contain("A backup needs it running"));

        // At the first master's address, where the second one looks for it.
        await StartRestoredAsync(machines, 3, file, machines.AddressOf(1));
        ApiClient client = machines.ClientOf(3);
        Assert.That(await ReadAsync(client), Is.EqualTo(["saved"]));
        Assert.That(KeyOf(machines, 3), Is.EqualTo(KeyOf(machines, 1)));
        string newer = await WriteAsync(machines, 3, "new");
        Assert.That(long.Parse(newer, null), Is.GreaterThan(long.Parse(seen, null)));
        ApiException gone = (await Assert.ThrowsAsync<ApiException>(async () =>
            await client.WatchAsync<Secret>("default", new() { ResourceVersion = seen }).FirstAsync()))!;
        Assert.That(gone.IsExpired, gone.Message);
        Assert.That(
            (await client.GetAsync<Endpoints>("default", "kubernetes")).Subsets![0].Addresses!.Select(
                address => address.Ip),
            Is.EqualTo([machines.AddressOf(1)]));

        await machines.Start(2, ["join", .. machines.FlagsOf(2)]).WaitForLineAsync("is stale, because");
        await machines[2].KillAsync();
        await machines.ExpectStatusAsync(3, 0, "1 member;", "controllers   m3 leads");
        await SucceedAsync(machines, 2, "leave", "--force");
        await machines.JoinAsync(2, await machines.CreateLineAsync(3, "--master"));
        Assert.That(await ReadAsync(machines.ClientOf(2)), Is.EqualTo(["new", "saved"]));
        Assert.That(MachineFile.Find(machines.DirectoryOf(2))!.Flags, Does.Contain("--cluster-cidr=10.77.0.0/16"));
    }

    [Test]
    public async Task Master_WhoseRestoreWasCutAfterTheStoreHadLeft_ServesItsFormerCluster()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes", "0");
        await WriteAsync(machines, 1, "precious");
        await machines[1].KillAsync();
        var life = MachineLife.In(machines.DirectoryOf(1));
        var plan = new ExchangePlan("replaced-1", ["store", "pki"], [], life.Files.Read(RecordFile.Name));
        life.Change(record => record with { Exchange = plan });
        life.Files.Move("store", "replaced-1/store");

        Assert.That((await machines.RunAsync(1, "status")).Text, Does.Contain("has not finished exchanging"));
        await machines.UpAsync(1, "--simulated-nodes", "0");
        Assert.That(await ReadAsync(machines.ClientOf(1)), Is.EqualTo(["precious"]));
    }

    [Test]
    public async Task Master_WithoutAMajority_NeitherPrunesNorPilesUpBackups()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes", "0", "--backup-interval", "1s", "--backup-keep", "1");
        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        await machines[2].KillAsync();
        await AwaitCheckAsync();
        await AwaitCheckAsync();
        string folder = Path.Combine(machines.DirectoryOf(1), "backups");
        File.Copy(Directory.GetFiles(folder)[0], $"{folder}/m1-20260101T000000Z.tar");
        string[] before = Directory.GetFiles(folder);

        await AwaitCheckAsync();

        Assert.That(Directory.GetFiles(folder), Is.EquivalentTo(before));

        async Task AwaitCheckAsync()
        {
            using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            string result = Path.Combine(machines.DirectoryOf(1), "backed-up");
            File.Delete(result);
            while (!File.Exists(result))
            {
                await Task.Delay(50, deadline.Token);
            }
        }
    }

    [Test]
    public async Task Folder_WithATimelineAndANewerArchiveThatNoKeyOpens_IsNotRestored()
    {
        using var machines = new LoopbackMachines();
        string folder = Path.Combine(machines.DirectoryOf(1), "backups"), key = $"{machines.DirectoryOf(1)}.key";
        await machines.UpAsync(1, "--simulated-nodes", "0", "--continuous-backup", "folder");
        await TestWait.UntilAsync(
            () => Directory.GetFiles(machines.DirectoryOf(1), "*.base", SearchOption.AllDirectories).Length > 0,
            "the continuous backup has begun");
        await machines[1].KillAsync();
        await File.WriteAllTextAsync(key, Convert.ToBase64String(new byte[32]));
        await machines.UpAsync(
            1, "--simulated-nodes", "0", "--continuous-backup", "none", "--backup-key-file", key);
        await SucceedAsync(machines, 1, "backup", $"{folder}/m1-20990101T000000Z.tar");

        await machines.ExpectAsync(2, ["restore", folder], 1, "be newer than the continuous one", "m1-2099");
        string[] later = ["restore", folder, "--at", "2099-06-01T00:00:00Z"];
        await machines.ExpectAsync(2, later, 1, "m1-2099");
        File.Move($"{folder}/m1-20990101T000000Z.tar", $"{folder}/m1-20010101T000000Z.tar");
        await machines.ExpectAsync(2, ["restore", folder], 1, "m1-2001", "needs --backup-key-file");
    }

    [Test]
    public async Task ClusterOverAStoreElsewhere_IsRestoredWithOneOfItsOwn()
    {
        using var machines = new LoopbackMachines();
        string file = $"{machines.DirectoryOf(1)}.tar";
        string store = $"http://{machines.AddressOf(9)}:22379";
        string stopped = $"http://{machines.AddressOf(8)}:22379";
        machines.Start(9, "store", "--listen-client-urls", store, "--advertise-client-urls", store);
        await machines.UpAsync(1, "--store-endpoints", $"{stopped},{store}", "--simulated-nodes", "1");
        await WriteAsync(machines, 1, "saved");
        await machines.ExpectStatusAsync(1, 1, "1 of 2 endpoints responding", $"{stopped} does not respond", "1 fault");
        await File.WriteAllTextAsync(file, "my notes");
        Assert.That((await machines.RunAsync(1, "backup", file)).Text, Does.Contain("is not an earlier backup"));
        File.Delete(file);
        await SucceedAsync(machines, 1, "backup", file);
        await machines[1].KillAsync();
        await machines[9].KillAsync();
        Assert.That(await SucceedAsync(machines, 1, "restore", file), Does.Contain("--hostname-override=m1"));
        await StartRestoredAsync(machines, 2, file, machines.AddressOf(2));
        Assert.That(await ReadAsync(machines.ClientOf(2)), Is.EqualTo(["saved"]));
        await machines.ExpectStatusAsync(2, 0, "nodes         1 of 1 ready");
    }

    /// <summary>Method: the restore has a <c>/var/lib</c> of its own, with or without an upgrade's files.</summary>
    [Test]
    public async Task Restore_DuringAnUpgrade_WritesAStoreThatTheEarlierProgramReads()
    {
        string[] isolated = ["--map-root-user", "--mount"];
        if ((await Subprocess.RunAsync("unshare", [.. isolated, "true"])).ExitCode != 0)
        {
            Assert.Ignore("this system allows no user namespace");
        }

        using var machines = new LoopbackMachines();
        string file = $"{machines.DirectoryOf(1)}.tar";
        await machines.UpAsync(1, "--simulated-nodes", "0");
        await SucceedAsync(machines, 1, "backup", file);

        Assert.That(await RestoreAsync(2, beside: UpgradeFolder.Files), Does.Not.Contain("compressed to"));
        Assert.That(await RestoreAsync(3, beside: UpgradeFolder.Root), Does.Contain("compressed to"));

        async Task<string> RestoreAsync(int machine, string beside)
        {
            const string Script = """
                mount -t tmpfs none /var/lib; mkdir -p "$1"; file=$2 data=$3; shift 3
                "$@" restore "$file" --data-dir "$data" && "$@" store inspect "$data/store"
                """;
            string[] words = ["sh", "-ec", Script, "sh", beside, file, machines.DirectoryOf(machine)];
            return (await Subprocess.RunAsync("unshare", [.. isolated, .. words, .. KeelsonProcess.Program]))
                .RequireSuccess();
        }
    }

    /// <summary>Types the line that the restore prints, but stays on loopback and without containers.</summary>
    private static async Task StartRestoredAsync(LoopbackMachines machines, int machine, string file, string address)
    {
        string[] line = (await SucceedAsync(machines, machine, "restore", file)).Split('\n')
            .Single(static item => item.StartsWith("  keelson up", StringComparison.Ordinal)).Trim().Split(' ');
        Assert.That(line, Does.Contain("--bind-address=0.0.0.0"));
        string[] kept = [.. line[1..].Where(static word => GivenFlag.NameOf(word)
            is not ("--data-dir" or "--bind-address" or "--container-runtime-endpoint"))];
        await machines.Start(machine, [.. kept, "--bind-address", address, "--hostname-override", $"m{machine}"])
            .WaitForLineAsync("Ctrl+C");
    }

    private static async Task<string> SucceedAsync(LoopbackMachines machines, int machine, params string[] words)
    {
        (int code, string text) = await machines.RunAsync(machine, words);
        Assert.That(code, Is.Zero, text);
        return text;
    }

    private static string KeyOf(LoopbackMachines machines, int machine) =>
        File.ReadAllText(Path.Combine(machines.DirectoryOf(machine), "pki", "service-accounts.key"));

    private static async Task<string> WriteAsync(LoopbackMachines machines, int machine, string name) =>
        (await machines.ClientOf(machine).CreateAsync(
            new Secret { Metadata = new() { Namespace = "default", Name = name } })).Metadata.ResourceVersion;

    private static async Task<string[]> ReadAsync(ApiClient client) =>
        [.. (await client.ListAsync<Secret>("default")).Items.Select(static secret => secret.Metadata.Name)];
}
