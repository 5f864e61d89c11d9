using Keelson.Base.Tasks;

namespace Keelson.Base.Tests;

public sealed class FileReplacementTests
{
    private string _folder = "";

    private string Target => Path.Combine(_folder, "file");

    [SetUp]
    public void Create()
    {
        _folder = Directory.CreateTempSubdirectory("keelson-test-").FullName;
        File.WriteAllText(Target, "old");
    }

    [TearDown]
    public void Remove() => Directory.Delete(_folder, recursive: true);

    [Test]
    public void Replace_AfterAnInterruptedAttempt_LeavesOnlyTheNewFile()
    {
        File.WriteAllText(Target + DurableFiles.UnfinishedSuffix, "a longer rest");
        DurableFiles.Replace(Target, "new"u8);
        Assert.That(Directory.GetFiles(_folder).Select(File.ReadAllText), Is.EqualTo(["new"]));
    }

    [Test]
    public void Replace_ThatFails_LeavesOnlyTheOldFile()
    {
        Assert.Throws<IOException>(() => DurableFiles.Replace(Target, static path =>
        {
            File.WriteAllText(path, "half");
            throw new IOException("the disk is full");
        }));
        Assert.That(Directory.GetFiles(_folder).Select(File.ReadAllText), Is.EqualTo(["old"]));
    }

    [Test]
    public void SyncDirectory_ThatIsMissing_Fails() => Assert.That(
        () => DurableFiles.SyncDirectory(Path.Combine(_folder, "missing")), Throws.InstanceOf<IOException>());
}
