using System.Text;
using Keelson.Base.Codec;
using Keelson.Store.Host.Backups;

namespace Keelson.Store.Tests.Host.Backups;

/// <summary>Goal: a key opens its backups however its file was saved, and no other key does.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BackupKeyTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Test]
    public void Key_OfTwoLines_OpensAfterACopy(
        [Values("\n", "\r\n")] string original, [Values("\n", "\r\n", " \n\n  ", " ", "")] string copied)
    {
        static string With(string end) => $"{new string('a', 64)}{end}{new string('b', 24)}{end}";
        File.WriteAllText(_file, With(original));
        PieceCipher byLines = new(Encoding.UTF8.GetBytes(With("\n").Trim()));
        PieceCipher[] writers = [PieceCipher.Of(_file), byLines, ReadAsFormerReleases()];
        File.WriteAllText(_file, With(copied), Encoding.Unicode);

        Assert.That(writers.Select(FindFault), Is.All.Null);
    }

    [Test]
    public void WhiteSpace_AnywhereInAKey_DoesNotCountForNewBackups()
    {
        File.WriteAllText(_file, $"{new string('a', 10)}\n{new string('b', 20)} \t{new string('c', 10)}\r\n");
        PieceCipher writer = PieceCipher.Of(_file);
        File.WriteAllText(_file, $"{new string('a', 10)}{new string('b', 20)}{new string('c', 10)}");
        Assert.That(FindFault(writer), Is.Null);
    }

    [Test]
    public void Key_ThatIsNoText_OpensFormerBackups_AndAllItsBytesCount()
    {
        File.WriteAllBytes(_file, [.. Enumerable.Repeat((byte)0xe0, 35)]);
        PieceCipher[] writers = [PieceCipher.Of(_file), ReadAsFormerReleases()];
        Assert.That(writers.Select(FindFault), Is.All.Null);

        File.WriteAllBytes(_file, [.. Enumerable.Repeat((byte)0xe1, 35)]);
        Assert.That(FindFault(writers[0]), Does.Contain("another key"));
    }

    private PieceCipher ReadAsFormerReleases() => new(Encoding.UTF8.GetBytes(File.ReadAllText(_file).Trim()));

    private string? FindFault(PieceCipher writer)
    {
        var piece = new PooledBuffer();
        writer.Seal("name", "content"u8, piece);
        return PieceCipher.Of(_file).Open("name", piece.Written, new PooledBuffer());
    }
}
