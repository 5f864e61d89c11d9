using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Tests.Options;

/// <summary>Directories that a store must not begin in, and what their owner is told.</summary>
public sealed class DataDirectoryTests
{
    private string _root = null!;

    [SetUp]
    public void SetUp() => _root = Directory.CreateTempSubdirectory("keelson-directory-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_root, recursive: true);

    [Test]
    public void Prepare_PathThatIsFree_MakesADirectory()
    {
        string path = Path.Combine(_root, "a/b");
        Assert.That(Prepare(path), Is.EqualTo(path));
        Assert.That(path, Does.Exist);
    }

    /// <summary>Beginning inside it would serve an empty store to the clients of a full one.</summary>
    [Test]
    public void Prepare_FolderInsideADirectoryOfEtcd_NamesThatDirectory()
    {
        Directory.CreateDirectory(Path.Combine(_root, "member/snap"));
        Directory.CreateDirectory(Path.Combine(_root, "member/wal"));
        Assert.That(
            () => Prepare(Path.Combine(_root, "member")),
            Throws.InstanceOf<IOException>().With.Message.EndsWith($"--data-dir {_root}"));
    }

    [Test]
    public void Prepare_File_SaysThatItIsOne()
    {
        string path = Path.Combine(_root, "file");
        File.WriteAllText(path, "");
        Assert.That(() => Prepare(path), Throws.InstanceOf<IOException>().With.Message.Contains("is a file"));
    }

    [TestCase("identity")]
    [TestCase("member/snap/db")]
    public void FirstMembers_WithoutThisOne_AreRefusedOnlyAtTheFirstStart(string file)
    {
        var options = new StoreServerOptions { DataDirectory = _root, InitialCluster = "other=http://localhost:2380" };
        Assert.That(options.Validate(), Has.One.Contains("couldn't find local name"));
        Directory.CreateDirectory(Path.Combine(_root, "member/snap"));
        File.WriteAllText(Path.Combine(_root, file), "");
        Assert.That(options.Validate(), Is.Empty);
    }

    private static string Prepare(string path) =>
        DataDirectory.Prepare(new StoreServerOptions { DataDirectory = path });
}
