using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Eviction;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Eviction;

/// <summary>Goal: the pod that ends is the one that upstream would choose.</summary>
public sealed class EvictionPlanTests
{
    [TestCase("a 0 100 50, b 0 100 101", "b", TestName = "More than requested goes first")]
    [TestCase("a 5 0 900, b 1 0 10", "b", TestName = "Then the least important")]
    [TestCase("a 0 10 90, b 0 50 100", "a", TestName = "Then the one furthest above its request")]
    [TestCase("a 2000000000 0 900, b 0 100 1", "b", TestName = "Never one that the cluster needs")]
    [TestCase("a 2000001000 0 900", null, TestName = "Nor if there is no other")]
    public void Choice(string pods, string? chosen) => Assert.That(
        EvictionPlan.Choose("memory", pods.Split(", ").Select(Parse))?.Pod.Metadata.Name, Is.EqualTo(chosen));

    [Test]
    public void Disk_CountsVolumes()
    {
        PodUsage[] pods = [Parse("a 0 0 1") with { Volumes = Bytes(5) }, Parse("b 0 0 1") with { Volumes = Bytes(6) }];
        Assert.That(EvictionPlan.Choose("ephemeral-storage", pods)!.Pod.Metadata.Name, Is.EqualTo("b"));
    }

    [TestCase("BestEffort", "MemoryPressure", false)]
    [TestCase("Burstable", "MemoryPressure", true)]
    [TestCase("Burstable", "DiskPressure", false)]
    [TestCase("Guaranteed", "DiskPressure,MemoryPressure", false)]
    public void NewPod_IsWelcome_IfItAskedForItsMemory(string quality, string conditions, bool isWelcome)
    {
        Pod pod = TestPods.Of("'containers':[{'name':'main','image':'x'}]");
        pod.Status.QosClass = quality;
        Assert.That(PressureRules.FindRejection(pod, conditions.Split(',')) is null, Is.EqualTo(isWelcome));
        pod.Spec.Priority = 2_000_000_000;
        Assert.That(PressureRules.FindRejection(pod, conditions.Split(',')), Is.Null);
    }

    [Test]
    public void Pressure_OutlastsItsCause_LongerEachTimeItReturnsSoon()
    {
        var pressure = new NodePressure(TimeSpan.FromMinutes(5));
        int second = 0;
        int HeldAfter(int calm)
        {
            pressure.Observe(["DiskPressure"], TestPods.Start.AddSeconds(second += calm));
            int began = ++second;
            pressure.Observe(["DiskPressure"], TestPods.Start.AddSeconds(began));
            while (pressure.Conditions.Count > 0)
            {
                pressure.Observe([], TestPods.Start.AddSeconds(++second));
            }

            return second - began;
        }

        int[] calms = [0, 1, 1, 299, 1, 1, 1, 300];
        Assert.That(calms.Select(HeldAfter).ToArray(), Is.EqualTo([15, 30, 60, 120, 240, 300, 300, 15]));
    }

    [Test]
    public void Pressure_ThatBeginsOrEnds_IsToldOnce_WhenItCanBeRead()
    {
        List<string> told = [];
        var pressure = new NodePressure(TimeSpan.FromMinutes(5));
        pressure.Changed = () => told.Add(string.Join(',', pressure.Conditions));

        for (int second = 0; second < 60; second += 10)
        {
            pressure.Observe(second is 10 or 20 ? ["MemoryPressure"] : [], TestPods.Start.AddSeconds(second));
        }

        Assert.That(told, Is.EqualTo(["MemoryPressure", ""]));
    }

    /// <summary>The threshold is 10,000 MiB. Each pod has so many MiB in a volume.</summary>
    [TestCase(9_900, "0 60 50", "60 50", TestName = "Pods that together have what is lacking")]
    [TestCase(2_000, "0 60 50", "", TestName = "None if other files have filled the disk")]
    [TestCase(2_000, "60 300", "300", TestName = "But one that threatens what is left")]
    [TestCase(0, "0 1", "1", TestName = "Never one that frees next to nothing")]
    public void Eviction_ForDisk_NeedsAGain(long available, string used, string expected)
    {
        var low = new ResourceSignal(EvictionThreshold.NodeDisk, available << 20, 100_000L << 20);
        IEnumerable<PodUsage> pods = used.Split(' ')
            .Select(static size => Parse($"p{size} 0 0 0") with { Volumes = Bytes((long.Parse(size) << 20) + 9) });
        IEnumerable<PodUsage> worth =
            EvictionPlan.WorthEvicting(pods, EvictionThreshold.ParseAll("nodefs.available<10000Mi")[0], low, [low]);
        Assert.That(string.Join(' ', worth.Select(static usage => usage.Pod.Metadata.Name[1..])), Is.EqualTo(expected));
    }

    [TestCase(EvictionThreshold.NodeDisk, "volume")]
    [TestCase(EvictionThreshold.ImageDisk, "layer")]
    public void Pod_WithItsFilesOnTheOtherDisk_Stays(string signal, string evicted)
    {
        ResourceSignal[] disks = [new(EvictionThreshold.NodeDisk, 0, 1L << 40), new(EvictionThreshold.ImageDisk, 0, 1)];
        PodUsage[] pods =
        [
            Parse("volume 0 0 0") with { Volumes = Bytes(1L << 30) },
            Parse("layer 0 0 0") with { Containers = [new ContainerUsage("", "main", 0, 1L << 30)] },
        ];
        IEnumerable<PodUsage> worth = EvictionPlan.WorthEvicting(
            pods, EvictionThreshold.ParseAll($"{signal}<1Gi")[0], disks.First(disk => disk.Name == signal), disks);
        Assert.That(worth.Single().Pod.Metadata.Name, Is.EqualTo(evicted));
    }

    [TestCase(100, true)]
    [TestCase(900, false)]
    public void Images_OnAnotherDisk_Stay(long imageDiskBytes, bool areRemoved)
    {
        var low = new ResourceSignal(EvictionThreshold.NodeDisk, 1, 100);
        var images = new ResourceSignal(EvictionThreshold.ImageDisk, imageDiskBytes - 99, imageDiskBytes);
        Assert.That(EvictionPlan.HasImages([low], [low, images]), Is.EqualTo(areRemoved));
    }

    [TestCase(10, 20, 0, null)]
    [TestCase(11, 0, 0, "Usage of EmptyDir volume \"main\" exceeds the limit \"10\". ")]
    [TestCase(0, 15, 6, "Container main exceeded its local ephemeral storage limit \"20\". ")]
    [TestCase(10, 20, 11, "Pod ephemeral local storage usage exceeds the total limit of containers 40. ")]
    public void OwnLimits_OfTheDisk_AreEnforced(long volume, long written, long logs, string? excess)
    {
        const string Limited = "'image':'x','resources':{'limits':{'ephemeral-storage':'20'}}";
        Pod pod = TestPods.Of($"'containers':[{{'name':'main',{Limited}}},{{'name':'other',{Limited}}}],"
            + "'volumes':[{'name':'main','emptyDir':{'sizeLimit':'10'}}]");
        var usage = new PodUsage(pod, [new ContainerUsage("", "main", 0, written)]);
        Assert.That(
            StorageLimits.FindExcess(usage with { Volumes = Bytes(volume), Logs = Bytes(logs) }), Is.EqualTo(excess));
    }

    private static Dictionary<string, long> Bytes(long count) => new() { ["main"] = count };

    /// <param name="text">Name, priority, and MiB requested and used.</param>
    private static PodUsage Parse(string text)
    {
        string[] words = text.Split(' ');
        Pod pod = TestPods.Of(words[0], "'containers':[{'name':'main','image':'x','resources':{'requests':"
            + $"{{'memory':'{words[2]}Mi'}}}}}}],'priority':{words[1]}");
        return new PodUsage(pod, [new ContainerUsage(pod.Metadata.Uid, "main", long.Parse(words[3]) << 20, 0)]);
    }
}
