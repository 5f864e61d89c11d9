using System.IO.Compression;
using System.Text;
using Keelson.EtcdServer.Logging;

namespace Keelson.StoreServer.Tests.Logging;

/// <summary>Log files, and how they are replaced.</summary>
public sealed class LogTargetsTests
{
    private string _directory = null!;

    private string PathOf(string file) => Path.Combine(_directory, file);

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-logs-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public void Lines_GoToAllFilesAndBehindWhatIsThere()
    {
        File.WriteAllText(PathOf("a.log"), "old\n");
        using (var targets = LogTargets.Open([PathOf("a.log"), PathOf("b.log")], null, TimeProvider.System))
        {
            targets.Write("new\n"u8);
        }

        Assert.That(File.ReadAllText(PathOf("a.log")), Is.EqualTo("old\nnew\n"));
        Assert.That(File.ReadAllText(PathOf("b.log")), Is.EqualTo("new\n"));
    }

    [TestCase("""{"maxsize": 1}""", 4, ".log")]
    [TestCase("""{"maxsize": 1, "maxbackups": 2}""", 2, ".log")]
    [TestCase("""{"maxsize": 1, "maxbackups": 2, "compress": true}""", 2, ".gz")]
    public void File_ThatIsFull_IsReplaced(string rotation, int former, string extension)
    {
        File.WriteAllText(PathOf("a-other.log"), "not ours");
        byte[] line = Encoding.ASCII.GetBytes(new string('x', 700_000) + "\n");
        using (var targets = LogTargets.Open([PathOf("a.log")], rotation, TimeProvider.System))
        {
            for (int number = 0; number < 5; number++)
            {
                line[0] = (byte)('0' + number);
                targets.Write(line);
                // The names of former files have milliseconds.
                Thread.Sleep(3);
            }
        }

        string[] files = [.. Directory.GetFiles(_directory, "a-2*").Order(StringComparer.Ordinal)];
        Assert.That(files, Has.Length.EqualTo(former).And.All.EndsWith(extension));
        Assert.That(FirstOf(PathOf("a.log")), Is.EqualTo('4'));
        Assert.That(FirstOf(files[^1]), Is.EqualTo('3'));
        Assert.That(File.Exists(PathOf("a-other.log")));
    }

    /// <summary>As when there is no file descriptor left for the new one.</summary>
    [Test]
    public void File_ThatCannotBeReplaced_GoesOnLater()
    {
        Directory.CreateDirectory(PathOf("logs"));
        byte[] line = new byte[700_000];
        using (var targets = LogTargets.Open([PathOf("logs/a.log")], """{"maxsize": 1}""", TimeProvider.System))
        {
            targets.Write(line);
            Directory.Move(PathOf("logs"), PathOf("away"));
            targets.Write(line);
            targets.Write(line);
            Directory.Move(PathOf("away"), PathOf("logs"));
            targets.Write("last"u8);
        }

        Assert.That(File.ReadAllText(PathOf("logs/a.log")), Does.EndWith("last"));
    }

    [Test]
    public void File_InNoDirectory_IsReported() => Assert.That(
        () => LogTargets.Open([PathOf("none/a.log")], null, TimeProvider.System), Throws.InstanceOf<IOException>());

    private static char FirstOf(string file)
    {
        using Stream plain = File.OpenRead(file);
        using Stream text = file.EndsWith(".gz", StringComparison.Ordinal)
            ? new GZipStream(plain, CompressionMode.Decompress)
            : plain;
        return (char)text.ReadByte();
    }
}
