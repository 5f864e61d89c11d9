using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Values;
using Keelson.NodeAgent.Volumes;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>Goal: removing a pod's mounts leaves those of the machine, which are shared as under systemd.</summary>
[Category("System")]
public sealed class MachineMountTests
{
    private string _root = "";

    private PodFolder Pod => new($"{_root}/node", "uid");

    private string Target => Pod.VolumeOf("v");

    [SetUp]
    public void Share()
    {
        _root = Directory.CreateTempSubdirectory("keelson-mounts-").FullName;
        if (!Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("mounts need root");
        }

        NativeFiles.MountMemory("tmpfs", _root, "");
        NativeFiles.ShareAll(_root);
        Directory.CreateDirectory($"{_root}/srv/disk");
        Directory.CreateDirectory(Target);
    }

    [TearDown]
    public void Remove() => MountPoints.RemoveTree(_root);

    [Test]
    public void Mount_BelowASharedBindMount_Stays([Values] bool stopsNode)
    {
        NativeFiles.MountBind($"{_root}/srv", Target);
        NativeFiles.MountMemory("tmpfs", $"{_root}/srv/disk", "");
        Action remove = stopsNode ? () => MountPoints.UnmountVolumes(Pod.Data) : Pod.Remove;
        remove();
        Assert.That(MountPoints.IsListed($"{_root}/srv/disk"));
        Assert.That(MountPoints.IsListed(Target), Is.False);
    }

    [Test]
    public void Mount_RightOnTheSource_Stays([Values] bool isBidirectional)
    {
        SubPaths.Bind(_root, RelativePath.Of("srv"), Target, isBidirectional);
        NativeFiles.MountMemory("tmpfs", $"{_root}/srv", "");
        Assert.That(Pod.Remove, isBidirectional ? Throws.TypeOf<IOException>() : Throws.Nothing);
        Assert.That(MountPoints.IsListed($"{_root}/srv"));
    }

    [Test]
    public async Task DeepTree_GetsItsGroup_AndIsRemoved()
    {
        await TestShell.RunAsync(Target, TestShell.DeepTree);
        Assert.That(GroupOwnership.Apply(Target, new() { FsGroup = 77 }, default), Is.Null);
        await TestShell.RunAsync(Target, "test -z \"$(find . ! -gid 77)\"");
        Pod.Remove();
        Assert.That(Pod.Root, Does.Not.Exist);
    }
}
