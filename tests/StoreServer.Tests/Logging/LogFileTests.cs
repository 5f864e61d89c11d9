using System.Runtime.Versioning;
using Keelson.EtcdServer.Logging;
using Keelson.StoreServer.Logging;

namespace Keelson.StoreServer.Tests.Logging;

/// <summary>Goal: a log file works with logrotate and with log collectors.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class LogFileTests
{
    private static readonly LogRotation Rotation = new(1, 0, 0, HasLocalTime: false, IsCompressed: true);

    private DirectoryInfo _directory = null!;

    private string LogPath => Path.Combine(_directory.FullName, "a.log");

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-log-");

    [TearDown]
    public void TearDown() => _directory.Delete(recursive: true);

    [Test]
    public void File_ThatIsTruncated_GetsNoHole()
    {
        using var log = new LogFile(LogPath, Rotation, TimeProvider.System);
        log.Write("earlier\n"u8);
        File.Open(LogPath, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        log.Write("later\n"u8);
        Assert.That(File.ReadAllText(LogPath), Is.EqualTo("later\n"));
    }

    [Test]
    public void Rotation_KeepsTheMode_AndLosesNoLine([Values] bool isMovedAway)
    {
        const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        File.WriteAllBytes(LogPath, new byte[1 << 20]);
        File.SetUnixFileMode(LogPath, Mode);
        using var log = new LogFile(LogPath, Rotation, TimeProvider.System, isPrivate: true);
        if (isMovedAway)
        {
            File.Move(LogPath, $"{LogPath}.1");
        }

        log.Write("line\n"u8);
        Assert.That(File.ReadAllText(LogPath), Is.EqualTo("line\n"));
        Assert.That(_directory.GetFiles().Select(static file => file.UnixFileMode), Is.EqualTo(new[] { Mode, Mode }));
    }

    [Test]
    public void Rotation_AfterTheClockWasSetBack_KeepsTheNewestFileAndThoseOfOthers()
    {
        string older = Path.Combine(_directory.FullName, "a-2999-01-01T00-00-00.000.log");
        File.WriteAllText(older, "older");
        File.WriteAllText(Path.Combine(_directory.FullName, "a-notes.log"), "mine");
        File.WriteAllBytes(LogPath, new byte[1 << 20]);
        using var log = new LogFile(LogPath, Rotation with { Backups = 1 }, TimeProvider.System);
        log.Write("line\n"u8);
        Assert.That(
            _directory.GetFiles().Select(static file => file.Name),
            Is.EquivalentTo(["a.log", "a-notes.log", "a-2999-01-01T00-00-00.001.log.gz"]));
    }
}
