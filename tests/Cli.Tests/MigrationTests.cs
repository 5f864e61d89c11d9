using Keelson.Store;

namespace Keelson.Cli.Tests;

/// <summary>Goal: what <c>keelson import</c> and <c>keelson mirror</c> refuse, and in which words.</summary>
[Category("Native")]
internal sealed class MigrationTests
{
    private string _directory = null!;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [TestCase(2, "say where to import", "import", "x")]
    [TestCase(2, "say where to import", "import", "x", "--data-dir", "y", "--to", "z")]
    [TestCase(2, "say what to import", "import", "--data-dir", "y")]
    [TestCase(2, "say what to import", "import", "x", "--endpoints", "z", "--data-dir", "y")]
    [TestCase(1, "connection error", "import", "--endpoints", "127.0.0.1:1", "--data-dir", "nothing here")]
    [TestCase(1, "nothing here", "import", "nothing here", "--data-dir", "nor here")]
    [TestCase(1, "needs etcd's data directory", "import", "db", "--wal-dir", "w", "--data-dir", "nothing here")]
    [TestCase(1, "is not a data directory of etcd", "import", ".", "--data-dir", "nothing here")]
    [TestCase(1, "needs a password", "mirror", "--user", "root", "127.0.0.1:1")]
    [TestCase(1, "is not an address", "mirror", "ftp://127.0.0.1:1")]
    [TestCase(1, "cannot be set at the same time", "mirror", "a:1", "--dest-prefix", "x", "--no-dest-prefix")]
    [TestCase(2, "", "mirror")]
    public async Task Command_GivenWhatIsWrong_SaysSo(int code, string text, params string[] arguments)
    {
        using KeelsonProcess process = KeelsonProcess.Start(arguments);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(code), process.Text);
        Assert.That(process.Text, Does.Contain(text));
        Assert.That(Path.Exists("nothing here"), Is.False);
    }

    [Test]
    public async Task Import_OfABackup_IntoARunningServer()
    {
        string backup = Path.Combine(_directory, "backup");
        await using (KeyValueStore store = KeyValueStore.Open(Path.Combine(_directory, "old")))
        {
            await store.PutAsync("a", "1");
            await store.PutAsync("b", "2");
            await using FileStream file = File.Create(backup);
            await store.SnapshotAsync(file);
        }

        string socket = Path.Combine(_directory, "socket");
        using KeelsonProcess server = KeelsonProcess.Start(
            "store", "--data-dir", Path.Combine(_directory, "new"), "--listen-client-urls", $"unix://{socket}",
            "--advertise-client-urls", "http://127.0.0.1:1");
        await server.WaitForLineAsync("ready to serve client requests");
        using KeelsonProcess import = KeelsonProcess.Start("import", backup, "--to", $"unix://{socket}");
        Assert.That(await import.WaitForExitAsync(), Is.Zero, import.Text);
        Assert.That(import.Text, Does.Contain("imported revision 3").And.Contain("2 changes were necessary"));

        using KeelsonProcess again = KeelsonProcess.Start("import", backup, "--to", $"unix://{socket}");
        Assert.That(await again.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(again.Text, Does.Contain("already; --replace copies again"));
    }
}
