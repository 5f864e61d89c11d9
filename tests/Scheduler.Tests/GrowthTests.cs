using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: placing a pod costs no more in a cluster of ten times the size.</summary>
[Category("Slow")]
public sealed class GrowthTests
{
    private const int Small = Placement.CandidatesMax;
    private const string Zone = "topology.kubernetes.io/zone";
    private const string Selector = "'labelSelector':{'matchLabels':{'app':'APP'}}";

    private const string NearDatabase =
        "{'topologyKey':'kubernetes.io/hostname','labelSelector':{'matchLabels':{'app':'db'}}}";

    [TestCase("")]
    [TestCase("'affinity':{'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[{"
        + "'topologyKey':'kubernetes.io/hostname'," + Selector + "}]}}")]
    [TestCase("'topologySpreadConstraints':[{'maxSkew':1,'whenUnsatisfiable':'DoNotSchedule',"
        + "'topologyKey':'topology.kubernetes.io/zone'," + Selector + "}]")]
    [TestCase("'affinity':{'nodeAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':{'nodeSelectorTerms':[{"
        + "'matchFields':[{'key':'metadata.name','operator':'In','values':['APP']}]}]}}}")]
    public void NewWorkloads_AmongTenTimesTheNodesAndWorkloads_AllocateNoMore(string spec) =>
        Assert.That(MedianBytes(Small, spec) * 1.5, Is.GreaterThan(MedianBytes(10 * Small, spec)));

    [Test]
    public void Searches_VisitAFixedNumberOfNodes_FromAllParts_AndEachInTurn()
    {
        var cluster = new ClusterState();
        NodesOf(10 * Small).ForEach(node => cluster.Nodes.Put(node));
        var placement = new Placement(cluster, new TestRandom(1));
        var filter = new RecordingFilter();
        for (int search = 0; search < 10; search++)
        {
            placement.Find(cluster.ProfileOf(Samples.Pod(), null), [filter], out _);
        }

        Assert.That(filter.Visited.Order(), Is.EqualTo(Enumerable.Range(0, 10 * Small)));
        Assert.That(filter.Visited.Take(Small).DistinctBy(static node => node / 100).Count(), Is.EqualTo(50));
    }

    [TestCase("'nodeSelector':{'kubernetes.io/hostname':'n7'}")]
    [TestCase("'affinity':{'nodeAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':[{'weight':1,'preference':"
        + "{'matchExpressions':[{'key':'kubernetes.io/hostname','operator':'In','values':['n7']}]}}]}}")]
    public void OneWantedNode_AmongMany_IsAlwaysFound(string spec)
    {
        var scheduler = new SchedulerCore(new(), new TestRandom(1));
        NodesOf(4 * Small).ForEach(scheduler.PutNode);
        Assert.That(Enumerable.Range(0, 5).Select(_ => Place(scheduler, Samples.Pod("", spec))), Is.All.EqualTo("n7"));
    }

    [TestCase("", typeof(Decision.Wait))]
    [TestCase("'priority':5", typeof(Decision.Preempt))]
    [TestCase("'affinity':{'nodeAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':{'nodeSelectorTerms':[{"
        + "'matchFields':[{'key':'metadata.name','operator':'In','values':['n7']}]}]}}}", typeof(Decision.Wait))]
    public void PodsWithoutRoom_AmongTenTimesTheFullNodes_AllocateNoMore(string spec, Type expected)
    {
        long BytesOfThird(int size)
        {
            var scheduler = new SchedulerCore(new(), new TestRandom(1));
            foreach (Node node in NodesOf(size))
            {
                scheduler.PutNode(node);
                scheduler.PutPod(Samples.Pod("cpu=4", $"'nodeName':'{node.Metadata.Name}'"), TimeSpan.Zero);
            }

            long before = 0;
            for (int index = 0; index < 3; index++)
            {
                scheduler.PutPod(Samples.Pod("cpu=4", spec, $"index={index}"), TimeSpan.Zero);
                before = GC.GetAllocatedBytesForCurrentThread();
                Assert.That(scheduler.Next(TimeSpan.Zero), Is.TypeOf(expected));
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.That(BytesOfThird(Small) * 1.5, Is.GreaterThan(BytesOfThird(10 * Small)));
    }

    [Test]
    public void PodsOfAWorkloadOnAllNodes_ThatFewHaveRoomFor_ReadOnlyThose([Values(100, 1000)] int size)
    {
        var cluster = new ClusterState();
        var placement = new Placement(cluster, new TestRandom(1));
        PodProfile profile = cluster.ProfileOf(Samples.Pod("cpu=3"), new() { MatchLabels = new() { ["app"] = "web" } });
        NodesOf(size).ForEach(node => cluster.Nodes.Put(node));
        for (int placed = 0; placed < size - 5; placed++)
        {
            Array.Clear(cluster.Nodes.Results);
            cluster.Put(Samples.Pod("cpu=3"), profile, cluster.Nodes.Names[placement.Find(profile, [], out _)]);
        }

        Assert.That(CountRead(cluster), Is.InRange(6, 7));
    }

    [TestCase("'nodeSelector':{'kubernetes.io/hostname':'n7'}")]
    [TestCase("'affinity':{'nodeAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':[{'weight':1,'preference':"
        + "{'matchExpressions':[{'key':'gpu','operator':'Exists'}]}}]}}")]
    [TestCase("'affinity':{'podAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[" + NearDatabase + "]}}")]
    [TestCase("'affinity':{'podAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':[{'weight':1,"
        + "'podAffinityTerm':" + NearDatabase + "}]}}")]
    [TestCase("'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'bound'}}]")]
    [TestCase("'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'waiting'}}]")]
    public void OneWantedNode_AmongMany_IsFoundWithoutReadingAll(string spec)
    {
        var cluster = new ClusterState();
        NodesOf(10 * Small).ForEach(node => cluster.Nodes.Put(node));
        cluster.Nodes.Put(Samples.Node("n7", labels: "gpu=large"));
        Pod database = Samples.Pod(labels: "app=db"), pod = Samples.Pod("", spec);
        cluster.Put(database, cluster.ProfileOf(database, null), "n7");
        StorageLookup storage = StorageOn("n7");
        var free = new FreeVolumes();
        free.Put("disk", storage.Volume("disk"));
        NodeFilter[] volumes =
            NodeFilters.ForVolumes(pod, PodClaims.HasAny(pod) ? new(pod, storage, free) : null, cluster, storage);

        int chosen = new Placement(cluster, new TestRandom(1)).Find(cluster.ProfileOf(pod, null), volumes, out _);

        Assert.That(cluster.Nodes.Names[chosen], Is.EqualTo("n7"));
        Assert.That(CountRead(cluster), Is.AtMost(Small + 1));
    }

    [Test]
    public void PodsThatSpread_OverSomeOfTheZones_DoNotReadAllNodes()
    {
        var cluster = new ClusterState();
        var placement = new Placement(cluster, new TestRandom(1));
        NodesOf(20 * Small).ForEach(node => cluster.Nodes.Put(node));
        PodProfile profile = cluster.ProfileOf(Samples.Pod("", $$"""
            'affinity':{'nodeAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':{'nodeSelectorTerms':[{
            'matchExpressions':[{'key':'{{Zone}}','operator':'NotIn','values':['0']}]}]} } },
            'topologySpreadConstraints':[{'maxSkew':1,'whenUnsatisfiable':'DoNotSchedule',
            'topologyKey':'{{Zone}}',{{Selector.Replace("APP", "web")}} }]
            """), null);
        for (int placed = 0; placed < 5; placed++)
        {
            Array.Clear(cluster.Nodes.Results);
            cluster.Put(Samples.Pod(), profile, cluster.Nodes.Names[placement.Find(profile, [], out _)]);
        }

        Assert.That(CountRead(cluster), Is.AtMost(4 * Small));
    }

    [Test]
    public void Lookup_AfterRandomChanges_HasTheNodesWithALabel()
    {
        (var random, var cluster) = (new Random(1), new ClusterState());
        for (int step = 0; step < 500; step++)
        {
            cluster.Nodes.Put(Samples.Node($"n{random.Next(20)}", labels: $"zone={random.Next(6)}"));
            cluster.Nodes.Remove($"n{random.Next(60)}");
            string zone = $"{random.Next(6)}";
            NodeSubset found = cluster.MayMatch(new Dictionary<string, string> { [Zone] = zone })!;
            Node?[] nodes = cluster.Nodes.Objects;
            Assert.That(
                Enumerable.Range(0, found.Count).Select(position => nodes[found[position]]),
                Is.EquivalentTo(nodes.Where(node => node?.Metadata.Labels![Zone] == zone)));
        }
    }

    [Test]
    public void ReplacedNodes_LeaveNoDomains()
    {
        var cluster = new ClusterState();
        foreach (Node node in NodesOf(10))
        {
            cluster.Nodes.Put(node);
            Assert.That(cluster.TopologyOf("kubernetes.io/hostname").Count, Is.EqualTo(1));
            cluster.Nodes.Remove(node.Metadata.Name);
        }
    }

    private static List<Node> NodesOf(int count) =>
        [.. Enumerable.Range(0, count).Select(static index => Samples.Node($"n{index}", labels: $"zone={index % 3}"))];

    /// <summary>Each node that a pod's rules are evaluated on keeps the result, which shows what was read.</summary>
    private static int CountRead(ClusterState cluster) =>
        cluster.Nodes.Results.Count(static result => result.Owner is not null);

    /// <summary>One local volume, for a claim that is bound to it and one that waits for its pod.</summary>
    private static StorageLookup StorageOn(string node)
    {
        PersistentVolume volume = Samples.Read<PersistentVolume>($$"""
            {'metadata':{'name':'disk'},'spec':{'storageClassName':'local','nodeAffinity':{'required':{
            'nodeSelectorTerms':[{'matchExpressions':[{'key':'kubernetes.io/hostname','operator':'In',
            'values':['{{node}}']}]}]} } },'status':{'phase':'Available'} }
            """);
        return new StorageLookup
        {
            Claim = static key => new PersistentVolumeClaim
            {
                Metadata = { Name = key.Name, Annotations = new() { [VolumeMatching.CompletedAnnotation] = "yes" } },
                Spec = { StorageClassName = "local", VolumeName = key.Name == "bound" ? "disk" : "" },
            },
            Volume = _ => volume,
            Class = static name => new()
            {
                Metadata = { Name = name },
                Provisioner = "kubernetes.io/no-provisioner",
                VolumeBindingMode = "WaitForFirstConsumer",
            },
        };
    }

    private static string Place(SchedulerCore scheduler, Pod pod)
    {
        scheduler.PutPod(pod, TimeSpan.Zero);
        return ((Decision.Bind)scheduler.Next(TimeSpan.Zero)!).Node;
    }

    /// <summary>The median leaves out the rare resizing of a table.</summary>
    private static long MedianBytes(int size, string spec)
    {
        var scheduler = new SchedulerCore(new(), new TestRandom(1))
        {
            SiblingsOf = static pod => new LabelSelector { MatchLabels = pod.Metadata.Labels },
        };
        NodesOf(size).ForEach(scheduler.PutNode);
        List<long> bytes = [];
        for (int index = 0; index < size / 10; index++)
        {
            Pod pod = Samples.Pod("cpu=1m", spec.Replace("APP", $"n{index}"), $"tier=all,app=n{index}");
            long before = GC.GetAllocatedBytesForCurrentThread();
            Place(scheduler, pod);
            bytes.Add(GC.GetAllocatedBytesForCurrentThread() - before);
        }

        return bytes.Order().ElementAt(bytes.Count / 2);
    }

    private sealed class RecordingFilter : NodeFilter
    {
        public List<int> Visited { get; } = [];

        public override bool Admits(int node)
        {
            Visited.Add(node);
            return true;
        }

        public override IEnumerable<string> Explain(int node) => [];
    }
}
