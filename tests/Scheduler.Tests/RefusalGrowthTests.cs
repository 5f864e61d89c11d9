using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Decisions;
using static Keelson.Scheduler.Tests.RefusedPods;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: a pod that nodes with room refuse costs no more in a cluster of ten times the size.</summary>
public sealed class RefusalGrowthTests
{
    private const int Small = 100;

    /// <summary>By a part of their message. POD stands for the pod's number.</summary>
    private static readonly TestCaseData[] Refused =
    [
        new("anti-affinity rules", Requiring("podAntiAffinity", Host, "web")),
        new("anti-affinity rules", Requiring("podAntiAffinity", Zone, "web")),
        new("pod affinity rules", Requiring("podAffinity", Zone, "db")),
        new("topology spread", Spreading(Host, "web", domainsMin: 100 * Small)),
        new("topology spread", Spreading(Zone, "web", domainsMin: 4)),
        new("PersistentVolume's node affinity", Claiming("zone.9.POD")),
        new("PersistentVolume's node affinity", Claiming("host.gonePOD.a")),
        new("available persistent volumes", Claiming("new.9.POD")),
        new("already in-use", Claiming("only.9.a")),
    ];

    [TestCaseSource(nameof(Refused))]
    public void Pods_AmongTenTimesTheNodes_AllocateNoMore(string reason, string spec) => AssertNoGrowth(size =>
    {
        var scheduler = new SchedulerCore(new(), new TestRandom(1), Storage);
        for (int index = 0; index < size; index++)
        {
            scheduler.PutNode(Samples.Node($"n{index}", labels: $"zone={index % 3}"));
            scheduler.PutPod(Samples.Pod("", $"'nodeName':'n{index}','priority':5"), TimeSpan.Zero);
            scheduler.PutPod(Samples.Pod("", $"'nodeName':'n{index}'", "app=batch"), TimeSpan.Zero);
        }

        scheduler.PutPod(Samples.Pod("", $"'nodeName':'n1','priority':5,{Claiming("only.9.a")}"), TimeSpan.Zero);
        return number =>
        {
            scheduler.PutPod(Samples.Pod("", $"'priority':5,{spec.Replace("POD", $"{number}")}"), TimeSpan.Zero);
            Assert.That((scheduler.Next(TimeSpan.Zero) as Decision.Wait)?.Reason, Does.Contain(reason));
        };
    });

    [Test]
    public void PodsWithoutAFreeDevice_AmongTenTimesTheNodes_AllocateNoMore() => AssertNoGrowth(static size =>
    {
        var cluster = new DeviceCluster();
        for (int index = 0; index < size; index++)
        {
            cluster.Scheduler.PutNode(Samples.Node($"n{index}"));
            cluster.Offer(DeviceCluster.Gpus(1), $"'nodeName':'n{index}'", $"'name':'p{index}','resourceSliceCount':1");
        }

        return _ => Assert.That(
            cluster.Place(cluster.Claim(DeviceCluster.Request("r", "'count':2"))), Does.Contain("cannot allocate"));
    });

    [Test]
    public void PodsThatSpreadOverHosts_ThatAllHaveOne_AllocateNoMore() => AssertNoGrowth(static size =>
    {
        var cluster = new ClusterState();
        PodProfile profile = cluster.ProfileOf(Samples.Pod("", Spreading(Host, "web")), null);
        for (int index = 0; index < size; index++)
        {
            cluster.Nodes.Put(Samples.Node($"n{index}"));
            cluster.Put(Samples.Pod(), profile, $"n{index}");
        }

        return number =>
        {
            cluster.Put(Samples.Pod(), profile, $"n{number}");
            Assert.That(new Filters.SpreadFilter(profile, cluster).Admits(number), Is.False);
        };
    });

    [Test]
    public void PodsThatWantANodeEach_WhenFewAreLeft_ReadOnlyThose([Values(Small, 10 * Small)] int size)
    {
        var cluster = new ClusterState();
        var placement = new Placement(cluster, new TestRandom(1));
        PodProfile profile = cluster.ProfileOf(Samples.Pod("", Requiring("podAntiAffinity", Host, "web")), null);
        for (int index = 0; index < size; index++)
        {
            cluster.Nodes.Put(Samples.Node($"n{index}"));
        }

        for (int placed = 0; placed < size - 5; placed++)
        {
            Array.Clear(cluster.Nodes.Results);
            cluster.Put(Samples.Pod(), profile, cluster.Nodes.Names[placement.Find(profile, [], out _)]);
        }

        Assert.That(cluster.Nodes.Results.Count(static result => result.Owner is not null), Is.InRange(6, 7));
    }

    /// <param name="prepare">Makes a cluster of a size, and returns what tries the pod with a number.</param>
    private static void AssertNoGrowth(Func<int, Action<int>> prepare)
    {
        long BytesOfFourth(int size)
        {
            Action<int> attempt = prepare(size);
            long before = 0;
            for (int number = 0; number < 4; number++)
            {
                before = GC.GetAllocatedBytesForCurrentThread();
                attempt(number);
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        BytesOfFourth(Small);
        Assert.That(BytesOfFourth(Small) * 1.2, Is.GreaterThan(BytesOfFourth(10 * Small)));
    }
}
