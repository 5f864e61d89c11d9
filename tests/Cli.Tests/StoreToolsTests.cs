using System.Buffers.Binary;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Store;

namespace Keelson.Cli.Tests;

/// <summary>Goal: output and exit codes of the tools.</summary>
[Category("Long")]
internal sealed class StoreToolsTests
{
    private string _directory = null!;

    private string Data => Path.Combine(_directory, "data");

    private string Backup => Path.Combine(_directory, "backup");

    [SetUp]
    public async Task SetUp()
    {
        _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;
        await using KeyValueStore store = KeyValueStore.Open(Data, new StoreOptions { LogSegmentBytes = 4 << 20 });
        await store.PutAsync("a", "1");
        await store.PutAsync("a", "2");
        await using FileStream file = File.Create(Backup);
        await store.SnapshotAsync(file);
    }

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Status_OfABackup_HasEtcdutlsColumns()
    {
        Assert.That(
            await RunAsync(0, "store", "snapshot", "status", Backup, "-w", "table"),
            Does.Match(@"\| +HASH +\| REVISION \| TOTAL KEYS \| TOTAL SIZE \| VERSION \|"));
        Assert.That(
            await RunAsync(0, "store", "snapshot", "status", Backup),
            Does.Match("^[0-9a-f]+, 3, [0-9]+, 16 kB, 3\\.6\\.0\n"));
        Assert.That(
            await RunAsync(0, "store", "snapshot", "status", Backup, "-w", "json"),
            Does.Match("""^\{"hash":\d+,"revision":3,"totalKey":\d+,"totalSize":\d+,"version":"3\.6\.0"\}"""));
    }

    [TestCase("store", "snapshot", "save", "copy", "--endpoint")]
    [TestCase("import", "--data-dir", "copy", "--endpoints")]
    public async Task Download_ThatIsInterrupted_LeavesNothing(params string[] arguments)
    {
        string address = Path.Combine(_directory, "socket");
        string copy = Path.Combine(_directory, "copy");
        using var silent = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        silent.Bind(new UnixDomainSocketEndPoint(address));
        silent.Listen();
        using KeelsonProcess process = KeelsonProcess.Start(
            [.. arguments.Select(word => word == "copy" ? copy : word), $"unix://{address}"]);
        Assert.That(
            () => Directory.EnumerateFiles(_directory, "*.part"), Is.Not.Empty.After(30_000, 10), () => process.Text);
        process.Terminate();
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1), process.Text);
        Assert.That(Directory.EnumerateFileSystemEntries(_directory, "copy*"), Is.Empty);
    }

    /// <summary>The last one may still go on when it is time for the next.</summary>
    [Test]
    public async Task Download_BesideAnotherToTheSameFile_LeavesThatAlone()
    {
        string copy = Path.Combine(_directory, "copy");
        await using FileStream other = File.Create($"{copy}.keelson.part");
        await RunAsync(1, "store", "snapshot", "save", copy, "--endpoint", "127.0.0.1:1");
        Assert.That(File.Exists($"{copy}.keelson.part"), Is.True);
    }

    [Test]
    public async Task Import_BelowAFolderThatIsMissing_GetsAsFarAsTheServer()
    {
        using KeelsonProcess process = KeelsonProcess.Start(
            "import", "--data-dir", $"{_directory}/data/store", "--endpoints", $"unix://{_directory}/no-socket");
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(process.Text, Does.Contain("connection error"));
    }

    [TestCase(".part", "store", "snapshot", "save", "copy", "--endpoint")]
    [TestCase(".partial.backup.part", "import", "--data-dir", "copy", "--endpoints")]
    public async Task Download_BesideAnothersFile_LeavesThatAlone(string suffix, params string[] arguments)
    {
        string copy = Path.Combine(_directory, "copy");
        await File.WriteAllTextAsync(copy + suffix, "mine");
        await RunAsync(
            1, [.. arguments.Select(word => word == "copy" ? copy : word), $"unix://{_directory}/no-socket"]);
        Assert.That(await File.ReadAllTextAsync(copy + suffix), Is.EqualTo("mine"));
    }

    [Test]
    public async Task Restore_ThenTools_TellTheSame()
    {
        string restored = Path.Combine(_directory, "restored");
        Assert.That(
            await RunAsync(0, "store", "snapshot", "restore", Backup, "--data-dir", restored, "--name", "m1"),
            Does.Contain("restored revision 3: 2 versions, 0 leases, compact revision -1, into"));
        Assert.That(await RunAsync(0, "store", "inspect", restored), Does.Contain("revision 3, compact revision -1"));
        string hash = await RunAsync(0, "store", "hashkv", restored);
        Assert.That(hash, Does.Contain(", revision 3, compact revision -1"));
        Assert.That(await RunAsync(0, "store", "hashkv", Data), Is.EqualTo(hash));
        Assert.That(await RunAsync(0, "store", "verify", restored), Does.EndWith("sound\n"));
    }

    // Scripts append a user's flags to their own, and etcdutl then takes the last value.
    [Test]
    public async Task Restore_WithARepeatedFlag_TakesTheLastValue()
    {
        (string first, string last) = (Path.Combine(_directory, "first"), Path.Combine(_directory, "last"));
        string[] bump = ["--mark-compacted", "--bump-revision=5", "--mark-compacted", "--bump-revision", "7"];

        await RunAsync(0, ["store", "snapshot", "restore", .. bump, "--data-dir", first, "--data-dir", last, Backup]);

        Assert.That(await RunAsync(0, "store", "inspect", last), Does.Contain("revision 10, compact revision 10"));
        Assert.That(first, Does.Not.Exist);
    }

    [Test]
    public async Task Verify_OfADamagedStore_ListsItAndExitsOne()
    {
        string history = Directory.EnumerateFiles(Data, "history-*").Single();
        byte[] bytes = await File.ReadAllBytesAsync(history);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(history, bytes);
        Assert.That(
            await RunAsync(1, "store", "verify", Data), Does.Contain($"DAMAGE {Path.GetFileName(history)} is damaged"));
    }

    /// <summary><c>keelson up</c> has its store one level deeper.</summary>
    [Test]
    public async Task Tool_OnADirectoryAboveTheStore_SaysSoAndWritesNothing(
        [Values("verify", "inspect", "hashkv")] string tool)
    {
        Assert.That(await RunAsync(1, "store", tool, _directory), Does.Contain($"there is no store in {_directory}"));
        Assert.That(Directory.EnumerateFileSystemEntries(_directory).Count(), Is.EqualTo(2));
    }

    /// <summary>Without its last marker, the store looks like one that has crashed and needs a recovery.</summary>
    [Test]
    public async Task Tools_OnACrashedStore_ChangeNothing()
    {
        string[] Describe() =>
            [.. Directory.GetFiles(Data).Select(static path => $"{path} {File.GetLastWriteTimeUtc(path):O}")];
        File.Delete(Path.Combine(Data, "log-end"));
        File.Delete(Path.Combine(Data, "lock"));
        string[] before = Describe();

        await Task.WhenAll(
            RunAsync(0, "store", "hashkv", Data), RunAsync(0, "store", "verify", Data),
            RunAsync(0, "store", "inspect", Data),
            RunAsync(0, "store", "snapshot", "save", $"{Backup}.2", "--data-dir", Data));

        Assert.That(Describe(), Is.EquivalentTo(before));
        Assert.That(await File.ReadAllBytesAsync($"{Backup}.2"), Is.EqualTo(await File.ReadAllBytesAsync(Backup)));
        Assert.That(
            new FileInfo($"{Backup}.2").UnixFileMode, Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [TestCase("serving revision 3", "store", "snapshot", "restore")]
    [TestCase("serving the cluster", "restore")]
    public async Task Restore_OfAStoresDirectory_OnlyServesIt(string text, params string[] command)
    {
        string[] line = [.. command, Data, "--data-dir", Path.Combine(_directory, "restored")];
        Assert.That(await RunAsync(2, line), Does.Contain("snapshot save"));

        using KeelsonProcess view = KeelsonProcess.Start([.. line, "--serve"]);
        Assert.That(() => view.Text, Does.Contain(text).After(60_000, 10));
        view.Terminate();
        Assert.That(await view.WaitForExitAsync(), Is.Zero, view.Text);
    }

    [Test]
    public async Task View_OfACopyOfLostWrites_HasTheTimeOfTheLoss()
    {
        await File.WriteAllTextAsync(Path.Combine(Data, "lost-writes"), "2026-01-02T03:04:05Z\na cause\n");

        using KeelsonProcess view = KeelsonProcess.Start("restore", Data, "--data-dir", $"{Data}.none", "--serve");

        Assert.That(() => view.Text, Does.Contain("as of 2026-01-02 03:04:05Z").After(60_000, 10));
        view.Terminate();
        await view.WaitForExitAsync();
    }

    [Test]
    public async Task List_WithoutTheBackupsKey_WarnsThatARestoreWouldFail()
    {
        (string folder, string key) = (Path.Combine(_directory, "moments"), Path.Combine(_directory, "key"));
        await File.WriteAllTextAsync(key, new string('k', 32));
        await using (KeyValueStore.Open(Data, new() { ContinuousBackup = new(folder) { KeyFile = key } }))
        {
            Assert.That(
                () => Directory.GetFiles(_directory, "*.base", SearchOption.AllDirectories),
                Is.Not.Empty.After(60_000, 10));
        }

        string[] list = ["store", "snapshot", "restore", folder, "--list"];
        Assert.That(await RunAsync(0, list), Does.Contain("would fail").And.Contain("no key file"));
        Assert.That(await RunAsync(0, [.. list, "--backup-key-file", key]), Does.Not.Contain("would fail"));
    }

    [Test]
    public async Task Notes_BesideARunningStore_AcknowledgeALossButAskForNoRejoin()
    {
        string folder = Directory.CreateDirectory(Path.Combine(Data, "lost-writes-1")).FullName;
        await using (KeyValueStore.Open(Data))
        {
            Assert.That(await RunAsync(0, "store", "acknowledge-loss", Data), Does.Contain($"{folder} stays"));
            Assert.That(await RunAsync(0, "store", "acknowledge-loss", Data), Does.Contain("no loss"));
            Assert.That(await RunAsync(1, "store", "rejoin", Data), Does.Contain("open in another process"));
            Assert.That(Path.Combine(Data, "rejoin"), Does.Not.Exist);
        }

        await RunAsync(0, "store", "rejoin", Data);
        Assert.That(await File.ReadAllLinesAsync(Path.Combine(Data, "rejoin")), Has.Length.EqualTo(1));
        await RunAsync(0, "store", "rejoin", Data, "--peer-url", "http://m2:2380");
        Assert.That(await File.ReadAllTextAsync(Path.Combine(Data, "rejoin")), Does.EndWith("Z\nhttp://m2:2380\n"));
    }

    /// <summary>The server and every tool that reads a directory say the same, and end with the same code.</summary>
    [TestCase("store", "verify")]
    [TestCase("store", "inspect")]
    [TestCase("store", "hashkv")]
    [TestCase("store", "--data-dir")]
    public async Task Program_OnADirectoryOfANewerOne_SaysSoAndExitsOne(params string[] arguments)
    {
        string root = Path.Combine(Data, "root-0");
        byte[] bytes = await File.ReadAllBytesAsync(root);
        bytes[8] = 4;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(28), Crc32C.Compute(bytes.AsSpan(0, 28)));
        await File.WriteAllBytesAsync(root, bytes);
        Assert.That(await RunAsync(1, [.. arguments, Data]), Does.Contain(
            "root-0 was written by a newer Keelson: format 4; this one reads up to 3. Use the newer one, or restore"));
    }

    [Test]
    public async Task Restore_OfADamagedBackup_ExitsOneAndLeavesNothing()
    {
        byte[] bytes = await File.ReadAllBytesAsync(Backup);
        bytes[5000] ^= 1;
        await File.WriteAllBytesAsync(Backup, bytes);
        string restored = Path.Combine(_directory, "restored");
        Assert.That(
            await RunAsync(1, "store", "snapshot", "restore", Backup, "--data-dir", restored),
            Does.Contain($"Error: {Backup} is damaged"));
        Assert.That(Directory.EnumerateFileSystemEntries(_directory).Count(), Is.EqualTo(2));
    }

    [TestCase(1, "nothing here", "store", "verify", "nothing here")]
    [TestCase(1, "nothing here", "store", "inspect", "nothing here")]
    [TestCase(1, "nothing here", "store", "hashkv", "nothing here")]
    [TestCase(1, "nothing here", "store", "snapshot", "status", "nothing here")]
    [TestCase(1, "nothing here", "store", "rejoin", "nothing here")]
    [TestCase(2, "found both", "store", "snapshot", "save", "x", "--endpoint", "127.0.0.1:1", "--data-dir", "y")]
    [TestCase(1, "Unavailable", "store", "snapshot", "save", "nothing here", "--endpoint", "127.0.0.1:1")]
    [TestCase(2, "--mark-compacted", "store", "snapshot", "restore", "x", "--bump-revision", "5")]
    [TestCase(2, "--mark-compacted", "store", "snapshot", "restore", "x", "--mark-compacted")]
    [TestCase(1, "not \"last\"", "gateway", "start", "--listen-addr", "first", "--listen-addr", "last")]
    [TestCase(2, "", "store", "snapshot", "status", "x", "-w", "nosuch")]
    [TestCase(2, "", "store", "snapshot", "nosuch")]
    [TestCase(2, "", "store", "verify")]
    public async Task Tool_GivenWhatIsWrong_SaysSo(int code, string text, params string[] arguments)
    {
        Assert.That(await RunAsync(code, arguments), Does.Contain(text));
        Assert.That(File.Exists("nothing here.keelson.part"), Is.False);
    }

    private static async Task<string> RunAsync(int code, params string[] arguments)
    {
        using KeelsonProcess process = KeelsonProcess.Start(arguments);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(code), process.Text);
        return process.Text;
    }
}
