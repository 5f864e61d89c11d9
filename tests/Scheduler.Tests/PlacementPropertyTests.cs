using Keelson.Scheduler.Decisions;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: what is counted and remembered changes no decision.</summary>
public sealed class PlacementPropertyTests
{
    private const int Clusters = 60;
    private const int Steps = 60;

    private static readonly string[] Apps = ["web", "db", "cache"];

    [Test]
    public void RandomClusters_ArePlacedAsByTheRulesAlone([Range(1, Clusters)] int seed)
    {
        var random = new Random(seed);
        var scheduler = new SchedulerCore(new(), new TestRandom(seed));
        List<Node> nodes = [.. Enumerable.Range(0, 2 + random.Next(8)).Select(index => NewNode(index, random))];
        nodes.ForEach(scheduler.PutNode);
        List<(Pod Pod, string Node)> running = [];
        TimeSpan now = TimeSpan.FromHours(1);
        for (int step = 0; step < Steps; step++)
        {
            now += TimeSpan.FromHours(1);
            if (running.Count > 0 && random.Next(5) == 0)
            {
                scheduler.RemovePod(running[0].Pod.Metadata.Uid);
                running.RemoveAt(0);
            }
            else if (random.Next(8) == 0)
            {
                int index = random.Next(nodes.Count);
                nodes[index] = NewNode(index, random);
                scheduler.PutNode(nodes[index]);
            }

            Pod pod = NewPod(random);
            string[] best = new PlainScheduler(nodes, running).FindBest(pod);
            scheduler.PutPod(pod, now);
            Decision decision = DecideOn(scheduler, pod, now);
            string? node = (decision as Decision.Bind)?.Node;
            Assert.That(node, best.Length == 0 ? Is.Null : Is.AnyOf([.. best]), $"step {step}: {decision}");
            if (node is null)
            {
                scheduler.RemovePod(pod.Metadata.Uid);
            }
            else
            {
                running.Add((pod, node));
            }
        }
    }

    [Test]
    public void FullClusters_AreExplainedAsByANewScheduler([Range(1, 20)] int seed)
    {
        var random = new Random(seed);
        List<Action<SchedulerCore>> changes = [];
        var scheduler = new SchedulerCore(new(), new TestRandom(seed));
        for (int step = 0; step < Steps; step++)
        {
            changes.Add(NewChange(random));
            changes[^1](scheduler);
            var fresh = new SchedulerCore(new(), new TestRandom(seed));
            changes.ForEach(change => change(fresh));
            Pod pod = Samples.Pod($"cpu={random.Next(3, 5)}", $"'priority':{random.Next(2)},{Spread(random, "web")}");
            Assert.That(Describe(scheduler, pod), Is.EqualTo(Describe(fresh, pod)), $"step {step}");
        }
    }

    private static Action<SchedulerCore> NewChange(Random random)
    {
        Node node = NewNode(random.Next(8), random);
        Pod pod = Samples.Pod("cpu=1", $"'nodeName':'{node.Metadata.Name}','priority':{random.Next(2)}");
        pod.Metadata.Uid = $"{random.Next(20)}";
        return random.Next(10) switch
        {
            0 => scheduler => scheduler.RemoveNode(node.Metadata.Name),
            1 => scheduler => scheduler.RemovePod(pod.Metadata.Uid),
            < 5 => scheduler => scheduler.PutNode(node),
            _ => scheduler => scheduler.PutPod(pod, TimeSpan.Zero),
        };
    }

    /// <summary>Without the chosen node, which is random among equals.</summary>
    private static string Describe(SchedulerCore scheduler, Pod pod)
    {
        scheduler.PutPod(pod, TimeSpan.Zero);
        Decision decision = DecideOn(scheduler, pod, TimeSpan.Zero);
        scheduler.RemovePod(pod.Metadata.Uid);
        return decision is Decision.Wait ? decision.ToString() : decision.GetType().Name;
    }

    private static Decision DecideOn(SchedulerCore scheduler, Pod pod, TimeSpan now)
    {
        Decision decision = scheduler.Next(now)!;
        Assert.That(decision.Pod, Is.SameAs(pod));
        return decision;
    }

    private static Node NewNode(int index, Random random) => Samples.Node(
        $"node-{index}",
        cpu: $"{1 + random.Next(4)}",
        labels: random.Next(5) == 0 ? "" : $"zone={random.Next(3)}" + (random.Next(2) == 0 ? ",disk=ssd" : ""),
        spec: random.Next(4) switch
        {
            0 => "'taints':[{'key':'old','effect':'PreferNoSchedule'}]",
            1 when random.Next(3) == 0 => "'taints':[{'key':'dedicated','effect':'NoSchedule'}]",
            _ => "",
        });

    private static Pod NewPod(Random random)
    {
        string app = Apps[random.Next(Apps.Length)];
        string[] parts =
        [
            random.Next(6) == 0 ? "'nodeSelector':{'disk':'ssd'}" : "",
            random.Next(4) == 0 ? "'tolerations':[{'key':'dedicated','operator':'Exists'}]" : "",
            random.Next(3) == 0 ? Spread(random, app) : "",
            random.Next(2) == 0 ? $"'affinity':{{ {Affinity(random)} }}" : "",
        ];
        string requests = random.Next(5) == 0
            ? ""
            : $"cpu={100 * random.Next(1, 8)}m,memory={random.Next(1, 20) * 100}Mi";
        return Samples.Pod(requests, string.Join(',', parts.Where(part => part.Length > 0)), $"app={app}");
    }

    private static string Spread(Random random, string app) => $$"""
        'topologySpreadConstraints':[{'maxSkew':{{1 + random.Next(2)}},'topologyKey':'{{Key(random)}}',
        'whenUnsatisfiable':'{{(random.Next(2) == 0 ? "DoNotSchedule" : "ScheduleAnyway")}}',
        'labelSelector':{'matchLabels':{'app':'{{app}}'} } }]
        """;

    private static string Affinity(Random random) => random.Next(3) switch
    {
        0 => $$"""
            'podAntiAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':[{{Term(random)}}]}
            """,
        1 => $$"""
            '{{(random.Next(2) == 0 ? "podAffinity" : "podAntiAffinity")}}':{
            'preferredDuringSchedulingIgnoredDuringExecution':[
            {'weight':{{1 + random.Next(50)}},'podAffinityTerm':{{Term(random)}} }]}
            """,
        _ => """
            'nodeAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':[{'weight':5,'preference':
            {'matchExpressions':[{'key':'disk','operator':'In','values':['ssd']}]}}]}
            """,
    };

    private static string Term(Random random) => $$"""
        {'topologyKey':'{{Key(random)}}','labelSelector':{'matchLabels':{'app':'{{Apps[random.Next(3)]}}'} } }
        """;

    private static string Key(Random random) =>
        random.Next(2) == 0 ? "kubernetes.io/hostname" : "topology.kubernetes.io/zone";
}
