using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Volumes;
using static Keelson.Scheduler.Tests.RefusedPods;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: what is remembered about other pods and volumes changes no node, message or victim.</summary>
[Category("Long")]
public sealed class RefusalPropertyTests
{
    private const int Nodes = 5;

    [Test]
    public void RandomClusters_AreJudgedAsWithoutMemory([Range(1, 40)] int seed)
    {
        var random = new Random(seed);
        Judge remembering = new([]), forgetful = new([new UnrepeatableFilter()]);

        // Few sorts, so that they come again.
        Func<Pod>[] sorts = [.. Enumerable.Range(0, 4).Select(_ => NewSort(random))];
        for (int step = 0; step < 150; step++)
        {
            if (random.Next(3) > 0)
            {
                Array.ForEach([remembering.Cluster, forgetful.Cluster], NewChange(random, sorts));
            }

            Pod pod = sorts[random.Next(sorts.Length)]();
            Assert.That(remembering.Describe(pod), Is.EqualTo(forgetful.Describe(pod)), $"step {step}");
        }
    }

    [Test]
    public void Affinity_WhenTheLastOfTheGroupHasLeft_MayDifferOnAnyNode()
    {
        var cluster = new ClusterState();
        Pod pod = Samples.Pod("", Requiring("podAffinity", Host, "web"));
        PodProfile profile = cluster.ProfileOf(pod, null);
        cluster.Nodes.Put(Samples.Node("n0"));
        cluster.Put(pod, profile, "n0");
        var earlier = new PodAffinityFilter(profile.Needs, cluster);
        Assert.That(new PodAffinityFilter(profile.Needs, cluster).FindDifferences(earlier, cluster), Is.Empty);

        cluster.RemovePod(pod.Metadata.Uid);

        Assert.That(new PodAffinityFilter(profile.Needs, cluster).FindDifferences(earlier, cluster), Is.Null);
    }

    private static Func<Pod> NewSort(Random random)
    {
        (string key, string app) = (random.Next(2) == 0 ? Host : Zone, random.Next(3) == 0 ? "db" : "web");
        string labels = random.Next(3) == 0 ? "app=db" : "app=web";
        string rule = random.Next(5) switch
        {
            0 => Requiring("podAntiAffinity", key, app),
            1 => Requiring("podAffinity", key, app),
            2 => Spreading(key, app, domainsMin: random.Next(1, 8)),
            3 => $"{Requiring("podAffinity", key, app)},{Spreading(Host, app, domainsMin: 8)}",
            _ => "'tolerations':[]",
        };
        Func<string> volumes = random.Next(7) switch
        {
            0 => () => Claiming($"zone.{random.Next(2)}.{random.Next(4)}"),
            1 => () => Claiming($"host.n{random.Next(Nodes)}.{random.Next(3)}"),
            2 => () => Claiming($"only.0.{random.Next(2)}"),
            3 => () => $"'volumes':[{{'name':'d','iscsi':{{'iqn':'{random.Next(2)}'}} }}]",
            _ => static () => "'volumes':[]",
        };
        return () => Samples.Pod("cpu=1", $"'priority':{random.Next(2)},{rule},{volumes()}", labels);
    }

    private static Action<ClusterState> NewChange(Random random, Func<Pod>[] sorts)
    {
        string name = $"n{random.Next(Nodes)}";
        Node node = Samples.Node(name, $"{random.Next(2, 9)}", random.Next(6) == 0 ? "" : $"zone={random.Next(2)}");
        Pod pod = sorts[random.Next(sorts.Length)]();
        pod.Metadata.Uid = $"{random.Next(15)}";
        return random.Next(13) switch
        {
            0 => cluster => cluster.Nodes.Remove(name),
            < 4 => cluster => cluster.Nodes.Put(node),
            < 7 => cluster => cluster.RemovePod(pod.Metadata.Uid),
            _ => cluster => cluster.Put(pod, cluster.ProfileOf(pod, null), name),
        };
    }

    /// <param name="first">Come before the filters about volumes and other pods.</param>
    private sealed class Judge(NodeFilter[] first)
    {
        private readonly WorkloadCache<NodeRefusals> _known = new();

        public ClusterState Cluster { get; } = new();

        private Placement Placement => field ??= new(Cluster, new TestRandom(1));

        public string Describe(Pod pod)
        {
            PodProfile profile = Cluster.ProfileOf(pod, null);
            PodClaims? claims = PodClaims.HasAny(pod) ? new(pod, Storage, new()) : null;
            NodeFilter[] own = [.. first, .. NodeFilters.ForVolumes(pod, claims, Cluster, Storage)];
            if (Placement.FindAll(profile, own) is [_, ..] nodes)
            {
                return string.Join(' ', nodes.Order());
            }

            NodeFilter[] filters = NodeFilters.For(profile, Cluster, own);
            var refusals = NodeRefusals.Of(profile.Needs, filters, Cluster, _known);
            string reason = FitReport.Write(Cluster.Nodes.Count, refusals, filters);
            var preemption = new Preemption(Cluster, static _ => [], own);
            IEnumerable<int> freed = preemption.Find(profile, filters, refusals, 0).Select(static plan => plan.Node);
            return $"{reason} {preemption.Explain()} {string.Join(' ', freed.Order())}";
        }
    }

    /// <summary>Nothing is kept of the filters after it.</summary>
    private sealed class UnrepeatableFilter : NodeFilter
    {
        public override bool Admits(int node) => true;

        public override IEnumerable<string> Explain(int node) => [];
    }
}
