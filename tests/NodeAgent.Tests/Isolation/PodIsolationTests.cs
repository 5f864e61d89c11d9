using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Isolation;

/// <summary>
/// Goal: what sets pods apart where the machine of the tests may not have it: control groups of version 2 or of
/// systemd, and user namespaces. Method: plain folders stand in for the kernel's.
/// </summary>
public sealed class PodIsolationTests
{
    private string _folder = null!;

    [SetUp]
    public void MakeFolder() => _folder = Directory.CreateTempSubdirectory("keelson-isolation-").FullName;

    [TearDown]
    public void RemoveFolder() => Directory.Delete(_folder, recursive: true);

    [Test]
    public void UnifiedGroup_HasTheSumOfItsContainers()
    {
        Pod pod = Burstable();
        var groups = new PodCgroups("/kubepods", new MachineSupport { HasUnifiedCgroups = true }, new(), _folder);
        groups.Limit(pod, ResourceLimits.OfPod(pod.Spec));
        string[] files =
        [
            "cgroup.subtree_control", "kubepods/burstable/cgroup.subtree_control", "kubepods/burstable/cpu.weight",
            "kubepods/burstable/poduid-sloop/cpu.max", "kubepods/burstable/poduid-sloop/memory.max",
        ];
        Assert.That(
            files.Select(file => File.ReadAllText(Path.Combine(_folder, file))),
            Is.EqualTo(new[] { "+cpu +memory", "+cpu +memory", "59", "150000 100000", "max" }));
    }

    [TestCase("a/cgroup.procs", true, true)]
    [TestCase("a/cgroup.procs", false, false)]
    [TestCase("a/cgroup.procs b/memory.max", true, false)]
    [TestCase("a/cgroup.procs b/memory.max b/memory.swap.max", false, true)]
    [TestCase("memory.max memory.swap.max", false, true)]
    public void Swap_IsCounted_IfAGroupShowsIt_OrNoneCanTell(string files, bool kernelHasSwap, bool expected)
    {
        foreach (string path in files.Split(' ').Select(file => Path.Combine(_folder, file)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "");
        }

        Assert.That(SwapAccounting.IsOn(_folder, kernelHasSwap), Is.EqualTo(expected));
    }

    [Test]
    public void GroupOfSystemd_IsASlice_AndIsLeftToIt()
    {
        Pod pod = Burstable();
        var groups = new PodCgroups("/kubepods", new(), new RuntimeSupport { UsesSystemd = true }, _folder);
        groups.Limit(pod, ResourceLimits.OfPod(pod.Spec));
        Assert.That(groups.NameOf(pod), Is.EqualTo(
            "/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-poduid_sloop.slice"));
        Assert.That(Directory.GetFileSystemEntries(_folder), Is.Empty);
    }

    [Test]
    public void Users_BelongToOnePod_AlsoForTheNextAgent()
    {
        var settings = new NodeSettings { DataDirectory = _folder };
        uint Take(string pod) => new UserNamespaces(settings).Take(pod);
        Assert.That(new[] { Take("a"), Take("b"), Take("a") }, Is.EqualTo(new uint[] { 65536, 131072, 65536 }));
        new PodFolder(_folder, "a").Remove();
        Assert.That(Take("c"), Is.EqualTo(65536));
    }

    private static Pod Burstable()
    {
        Pod pod = TestPods.Of("'containers':[{'name':'a','resources':{'limits':{'cpu':'1','memory':'1Gi'}}},"
            + "{'name':'b','resources':{'limits':{'cpu':'500m'}}}]");
        pod.Status.QosClass = "Burstable";
        return pod;
    }
}
