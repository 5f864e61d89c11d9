using Keelson.Machines.Installation;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Isolation;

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
    public async Task UnifiedGroup_HasTheSumOfItsContainers()
    {
        Pod pod = Burstable();
        var groups = new PodCgroups("/kubepods", new MachineSupport { HasUnifiedCgroups = true }, null, _folder);
        await groups.LimitAsync(pod, ResourceLimits.OfPod(pod.Spec), default);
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
    public async Task Slice_AndItsClass_GetWeightsAndLimits_ThroughSystemd()
    {
        await using var systemd = new TestSystemd(_folder);
        Pod pod = Burstable();
        PodCgroups groups = GroupsOf(systemd);
        await groups.LimitAsync(pod, ResourceLimits.OfPod(pod.Spec), default);
        await groups.LimitAsync(pod, ResourceLimits.OfPod(pod.Spec) with { CpuQuota = 1500, MemoryLimit = 9 }, default);
        const string Slice = "kubepods-burstable-poduid_sloop.slice";
        Assert.That(groups.NameOf(pod), Is.EqualTo($"/kubepods.slice/kubepods-burstable.slice/{Slice}"));
        Assert.That(systemd.Calls, Is.EqualTo(new[]
        {
            $"StartTransientUnit {Slice} CPUWeight=59 CPUQuotaPerSecUSec=1500000 MemoryMax=-1",
            "StartTransientUnit kubepods-burstable.slice CPUWeight=59",
            $"SetUnitProperties {Slice} CPUWeight=59 CPUQuotaPerSecUSec=20000 MemoryMax=9",
            "SetUnitProperties kubepods-burstable.slice CPUWeight=59",
        }));
    }

    [Test]
    public async Task Slices_OfAPodAndOfAllPods_GetTheirLimitsOfProcesses()
    {
        await using var systemd = new TestSystemd(_folder);
        var slices = new SystemdSlices(TimeProvider.System, systemd.Path);
        var groups = new PodCgroups("/kubepods", new() { HasUnifiedCgroups = true }, slices, _folder)
        {
            PodProcessesMax = 50,
        };
        await groups.LimitAllAsync(ResourceLimits.OfNode(Quantity.Of(4), 1000), 9000, default);
        await groups.LimitAsync(Burstable(), ResourceLimits.OfPod(Burstable().Spec), default);
        Assert.That(
            systemd.Calls.First(),
            Is.EqualTo(
                "StartTransientUnit kubepods.slice CPUWeight=157 CPUQuotaPerSecUSec=-1 MemoryMax=1000 TasksMax=9000"));
        Assert.That(systemd.Calls.ElementAt(1), Does.Contain("poduid_sloop").And.EndWith(" TasksMax=50"));
        Assert.That(await File.ReadAllTextAsync($"{_folder}{groups.NameOf(Burstable())}/pids.max"), Is.EqualTo("50"));
    }

    [Test]
    public async Task Slices_AreSparedByAShutdown_UntilTheirRootIsRemoved()
    {
        await using var systemd = new TestSystemd(_folder);
        PodCgroups groups = GroupsOf(systemd);
        await groups.LimitAsync(Burstable(), ResourceLimits.OfPod(Burstable().Spec), default);
        var slices = new SystemdSlices(TimeProvider.System, systemd.Path);
        await slices.StopAsync("kubepods-burstable.slice", default);
        string[] files =
            [$"{_folder}/system/kubepods.slice.d/keelson.conf", $"{_folder}/system/kubepods-.slice.d/keelson.conf"];
        Assert.That(files.Select(File.ReadAllText), Is.All.EqualTo("[Unit]\nDefaultDependencies=no\n"));

        await slices.StopAsync("kubepods.slice", default);
        Assert.That(files.Where(File.Exists), Is.Empty);
    }

    [Test]
    public async Task Slice_WithoutProcesses_IsFoundAndStopped()
    {
        await using var systemd = new TestSystemd(_folder);
        string root = $"{_folder}/kubepods.slice";
        Directory.CreateDirectory($"{root}/kubepods-poda_b.slice");
        Directory.CreateDirectory($"{root}/kubepods-podc.slice/main.scope");
        await File.WriteAllTextAsync($"{root}/kubepods-podc.slice/main.scope/cgroup.procs", "7\n");
        PodCgroups groups = GroupsOf(systemd);
        Assert.That(groups.FindEmptySlices(), Is.EqualTo(["a-b"]));
        await groups.RemoveAsync(["a-b"], default);
        Assert.That(systemd.Calls, Is.EqualTo(["StopUnit kubepods-poda_b.slice"]));
        Assert.That(groups.FindEmptySlices(), Is.Empty);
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

    private PodCgroups GroupsOf(TestSystemd systemd) => new(
        "/kubepods", new() { HasUnifiedCgroups = true }, new SystemdSlices(TimeProvider.System, systemd.Path), _folder);

    private static Pod Burstable()
    {
        Pod pod = TestPods.Of("'containers':[{'name':'a','resources':{'limits':{'cpu':'1','memory':'1Gi'}}},"
            + "{'name':'b','resources':{'limits':{'cpu':'500m'}}}]");
        pod.Status.QosClass = "Burstable";
        return pod;
    }
}
