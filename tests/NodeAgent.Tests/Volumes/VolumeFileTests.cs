using System.Text;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Volumes;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>Goal: the files of volumes are written and given to a group, whatever pods put there.</summary>
public sealed class VolumeFileTests
{
    private string _folder = "";
    private int _writes;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("keelson-files-").FullName;

    [TearDown]
    public void DeleteFolder() => MountPoints.RemoveTree(_folder);

    [TestCase("./app.conf", "app.conf")]
    [TestCase("a//b/./c", "a/b/c")]
    public void Path_ThatIsNotClean_IsWritten(string given, string found)
    {
        Write((given, "tea"));
        Assert.That(File.ReadAllText(Path.Combine(_folder, found)), Is.EqualTo("tea"));
    }

    [Test]
    public void Path_ThatIsGivenTwice_HasTheLaterContent_AndIsNotWrittenAgain()
    {
        Write(("a", "tea"), ("a", "rum"));
        string? version = AtomicWriter.CurrentOf(_folder);
        Write(("a", "tea"), ("a", "rum"));
        Assert.That(File.ReadAllText($"{_folder}/a"), Is.EqualTo("rum"));
        Assert.That(AtomicWriter.CurrentOf(_folder), Is.EqualTo(version));
    }

    [Test]
    public void Write_ThatWasInterrupted_IsCompleted()
    {
        Write(("a", "tea"));
        File.Delete($"{_folder}/a");
        Directory.CreateDirectory($"{_folder}/..1");
        Write(("a", "tea"));
        Assert.That(
            Directory.GetFileSystemEntries(_folder),
            Is.EquivalentTo([$"{_folder}/a", $"{_folder}/..data", AtomicWriter.CurrentOf(_folder)]));
    }

    [Test]
    public void MountPoint_OutlastsTheVersions_OrIsRefused()
    {
        Write(("conf/a", "tea"));
        AtomicWriter.MakeMountPoint(_folder, "certs/key", isFolder: false);
        Assert.That(
            () => AtomicWriter.MakeMountPoint(_folder, "conf/b", isFolder: false), Throws.TypeOf<IOException>());
        Write(("conf/a", "rum"));
        Assert.That($"{_folder}/certs/key", Does.Exist);
    }

    [Test]
    [Category("System")]
    public async Task Group_IsGivenToEveryName_BesideFilesThatRefuseIt()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("mounts need root");
        }

        await TestShell.RunAsync(_folder, @"touch $'caf\351'; mkdir snapshot; mount -t tmpfs -o ro none snapshot");
        string? refusal = GroupOwnership.Apply(_folder, new PodSecurityContext { FsGroup = 77 }, default);
        Assert.That(refusal, Is.EqualTo("chown: Read-only file system"));
        await TestShell.RunAsync(_folder, @"test $(stat -c %g . $'caf\351' snapshot | tr -d '\n') = 77770");
    }

    private void Write(params (string Path, string Text)[] files) => AtomicWriter.Write(
        _folder,
        [.. files.Select(
            static file => new VolumeFile(file.Path, Encoding.UTF8.GetBytes(file.Text), FileModes.Readable))],
        group: null,
        TestPods.Start.AddSeconds(++_writes));
}
