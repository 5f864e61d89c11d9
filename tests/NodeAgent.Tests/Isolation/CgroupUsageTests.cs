using Keelson.NodeAgent.Isolation;

namespace Keelson.NodeAgent.Tests.Isolation;

/// <summary>Goal: both versions of cgroups give the same figures, whichever the test's machine has.</summary>
internal sealed class CgroupUsageTests
{
    private static readonly Dictionary<string, string> Unified = new()
    {
        ["pod/cri-containerd-abc.scope/cpu.stat"] =
            "usage_usec 2500000\nnr_periods 40\nnr_throttled 30\nthrottled_usec 1500000\n",
        ["pod/cri-containerd-abc.scope/cpu.max"] = "10000 100000\n",
        ["pod/cri-containerd-abc.scope/memory.current"] = "9000\n",
        ["pod/cri-containerd-abc.scope/memory.max"] = "max\n",
        ["pod/cri-containerd-abc.scope/memory.stat"] = "anon 4000\nfile 5000\nfile_mapped 1\ninactive_file 3000\n",
        ["pod/cri-containerd-abc.scope/io.stat"] = "8:0 rbytes=512 wbytes=4096 rios=1 wios=2 dbytes=0 dios=0\n",
    };

    private static readonly Dictionary<string, string> Legacy = new()
    {
        ["cpuacct/pod/abc/cpuacct.usage"] = "2500000000\n",
        ["cpu/pod/abc/cpu.stat"] = "nr_periods 40\nnr_throttled 30\nthrottled_time 1500000000\n",
        ["cpu/pod/abc/cpu.cfs_quota_us"] = "10000\n",
        ["cpu/pod/abc/cpu.cfs_period_us"] = "100000\n",
        ["cpu/pod/crio-conmon-abc/cpu.stat"] = "",
        ["memory/pod/abc/memory.usage_in_bytes"] = "9000\n",
        ["memory/pod/abc/memory.limit_in_bytes"] = "9223372036854771712\n",
        ["memory/pod/abc/memory.stat"] = "rss 1\ntotal_rss 4000\ntotal_cache 5000\ntotal_inactive_file 3000\n",
        ["blkio/pod/abc/blkio.throttle.io_serviced_recursive"] = "8:0 Read 1\n8:0 Write 2\n8:0 Total 3\nTotal 3\n",
        ["blkio/pod/abc/blkio.throttle.io_service_bytes_recursive"] = "8:0 Read 512\n8:0 Write 4096\nTotal 4608\n",
    };

    [Test]
    public void Container_IsFoundByItsId_AndMeasured([Values] bool isUnified)
    {
        string mount = Directory.CreateTempSubdirectory("keelson-cgroups-").FullName;
        foreach ((string path, string text) in isUnified ? Unified : Legacy)
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{mount}/{path}")!);
            File.WriteAllText($"{mount}/{path}", text);
        }

        var pod = new CgroupUsage(mount, isUnified, "/pod");
        CgroupUsage own = pod.FindContainer("abc")!;
        Assert.That(
            new double[] { own.CpuSeconds, own.Periods, own.ThrottledPeriods, own.ThrottledSeconds },
            Is.EqualTo(new[] { 2.5, 40, 30, 1.5 }).Within(1e-9));
        Assert.That(own.CpuLimit, Is.EqualTo((10_000L, 100_000L)));
        Assert.That((own.WorkingSet, own.Anonymous, own.Cache, own.MemoryLimit), Is.EqualTo((6000L, 4000L, 5000L, 0L)));
        Assert.That(own.ReadDisks(), Is.EqualTo([("8:0", new CgroupUsage.DiskTraffic(1, 2, 512, 4096))]));

        Directory.Delete(mount, recursive: true);
        Assert.That(
            (pod.FindContainer("abc"), own.Memory), Is.EqualTo(((CgroupUsage?)null, 0L)), "of a pod that has gone");
    }
}
