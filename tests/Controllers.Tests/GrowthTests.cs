using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.PolicyV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests;

/// <summary>
/// Goal: an event costs all controllers together no more in a cluster of ten times the size. They run on one thread in
/// virtual time, so that requests and allocated bytes can be counted.
/// </summary>
[Category("Slow")]
public sealed class GrowthTests
{
    private const int Events = 20;

    /// <summary>A workload is a Deployment with a Service and a budget, and a pod without an owner.</summary>
    [Test]
    public void Events_AmongTenTimesTheWorkloads_CostNoMore() => AssertNoGrowth(40, async (server, size, meter) =>
    {
        Node[] nodes = AddNodes(server, size);
        Pod[] pods = [.. Enumerable.Range(0, size).Select(index => AddWorkload(server, $"app{index}", $"n{index}"))];
        await meter.RunAsync(
            ("pod status", Events, index => server.Put(NotReady(pods[index]))),
            ("pod deletion", Events, index => server.Remove(pods[index])),
            ("new workload", Events, index => AddWorkload(server, $"new{index}", $"n{index}")),
            ("node status", Events, index => server.Put(nodes[index])));
    });

    /// <summary>Plans for these are large, and have to become as much rarer.</summary>
    [Test]
    public void StreamOfEvents_ForTenTimesTheDaemonsAndEndpoints_CostsNoMore() =>
        AssertNoGrowth(200, async (server, size, meter) =>
        {
            DaemonSet set = server.Put(Read<DaemonSet>("all", SpecOf("all")));
            AddSelectors(server, "all");
            server.Put(Read<ResourceQuota>("quota", "'spec':{'hard':{'pods':'9999'}}"));
            Pod[] pods = [.. AddNodes(server, size).Select(node => AddPod(server, "all", set, node.Metadata.Name))];
            await meter.RunAsync(
                ("pod status", 200, index => server.Put(NotReady(pods[index]))),
                ("new node", 200, index => server.Put(new Node { Metadata = { Name = $"new{index}" } })));
        });

    /// <summary>Each version of a slice costs a send to every node.</summary>
    [TestCase(999, new[] { 2, 1, 0, 0 })]
    [TestCase(1000, new[] { 3, 3, 3, 0 })]
    public void ChangesOfAServicesPods_InALargeCluster_ShareOneVersionOfItsSlice(int nodes, int[] expected) =>
        VirtualThread.Run(async time =>
        {
            var server = new MemoryServer();
            AddSelectors(server, "web");
            Pod[] pods = [.. AddNodes(server, nodes)[..3].Select(
                node => AddPod(server, "web", null, node.Metadata.Name))];
            int CountReady() => server.All<EndpointSlice>().Single().Endpoints!.Count(
                static endpoint => endpoint.Conditions.Ready == true);
            List<int> ready = [];

            await server.ControlAsync(time, async () =>
            {
                await Task.Delay(TimeSpan.FromSeconds(4), time);
                foreach (Pod pod in pods)
                {
                    server.Put(NotReady(pod));
                    await Task.Delay(TimeSpan.FromMilliseconds(60), time);
                    ready.Add(CountReady());
                }

                await Task.Delay(TimeSpan.FromMilliseconds(60), time);
                ready.Add(CountReady());
            });

            Assert.That(ready, Is.EqualTo(expected));
        });

    [Test]
    public void PodsWithoutTheirOwners_AmongTenTimesTheJobs_CostNoMore() =>
        AssertNoGrowth(1000, async (server, size, meter) =>
        {
            Job[] jobs = [.. Enumerable.Range(0, size).Select(index => server.Put(
                new Job { Metadata = Samples.Meta($"job{index}", null), Spec = { ManagedBy = "example.com/other" } }))];
            var gone = new Job { Metadata = { Name = "gone", Uid = "gone" } };
            server.Put(Samples.Pod("first", gone));

            // After a change of a job, a pass over all of them allocates their list anew.
            void Add(Pod pod)
            {
                server.Put(jobs[0]);
                server.Put(pod);
            }

            await meter.RunAsync(
                ("missing owner", Events, index => Add(Samples.Pod($"lost{index}", gone))),
                ("orphan", 400, index => Add(Tracked(Samples.Pod($"orphan{index}", null)))));
        }, growthMax: 1.2);

    [Test]
    public void Claims_AmongTenTimesTheFreeVolumes_CostNoMore(
        [Values("WaitForFirstConsumer", "Immediate")] string mode) =>
        AssertNoGrowth(500, async (server, size, meter) =>
        {
            server.Put(Read<StorageClass>("local", $"'volumeBindingMode':'{mode}'"));
            const string Spec = "'spec':{'storageClassName':'local'}";
            for (int index = 0; index < size; index++)
            {
                server.Put(Read<PersistentVolume>($"disk{index}", $"{Spec},'status':{{'phase':'Available'}}"));
            }

            await meter.RunAsync(
                ("new claim", Events, index => server.Put(Read<PersistentVolumeClaim>($"claim{index}", Spec))));
        }, growthMax: 1.2);

    private static Pod Tracked(Pod pod)
    {
        pod.Metadata.Finalizers = ["batch.kubernetes.io/job-tracking"];
        return pod;
    }

    private static void AssertNoGrowth(int size, Func<MemoryServer, int, Meter, Task> scenario, double growthMax = 2)
    {
        List<Cost> Measure(int count)
        {
            var server = new MemoryServer();
            List<Cost> costs = [];
            VirtualThread.Run(time => scenario(server, count, new Meter(server, time, costs)));
            return costs;
        }

        using (Assert.EnterMultipleScope())
        {
            foreach ((Cost small, Cost large) in Measure(size).Zip(Measure(10 * size)))
            {
                TestContext.Out.WriteLine($"{small}\n{large}");
                Assert.That(large.Bytes, Is.LessThan(growthMax * small.Bytes), small.Name);
                Assert.That(large.Requests, Is.InRange(1, small.Requests * 3 / 2), small.Name);
            }
        }
    }

    private static Node[] AddNodes(MemoryServer server, int count) =>
    [
        .. Enumerable.Range(0, count).Select(index => server.Put(new Node
        {
            Metadata = { Name = $"n{index}" },
            Spec = { PodCIDR = $"10.{index / 256}.{index % 256}.0/24" },
        })),
    ];

    private static Pod AddWorkload(MemoryServer server, string app, string node)
    {
        ReplicaSet set = Read<ReplicaSet>(app, SpecOf(app));
        set.Metadata = Samples.Meta(app, server.Put(Read<Deployment>(app, SpecOf(app))));
        set.Metadata.Labels = set.Spec.Template.Metadata.Labels;
        AddSelectors(server, app);
        AddPod(server, $"bare-{app}", null, node);
        return AddPod(server, app, server.Put(set), node);
    }

    private static void AddSelectors(MemoryServer server, string app)
    {
        server.Put(Read<Service>(app, $"'spec':{{'selector':{LabelsOf(app)},'ports':[{{'port':80}}]}}"));
        server.Put(Read<PodDisruptionBudget>(app, $"'spec':{{{SelectorOf(app)},'minAvailable':1}}"));
    }

    private static Pod AddPod(MemoryServer server, string app, KubernetesObject? owner, string node)
    {
        Pod pod = Samples.Pod($"{app}-{node}", owner);
        pod.Metadata.Labels = new() { ["all"] = "same", ["app"] = app };
        (pod.Spec.NodeName, pod.Status.PodIP, pod.Status.PodIPs) = (node, "10.0.0.2", [new() { Ip = "10.0.0.2" }]);
        return server.Put(pod);
    }

    private static Pod NotReady(Pod pod)
    {
        Pod copy = pod.Clone();
        copy.Status.Conditions![0].Status = "False";
        return copy;
    }

    private static string LabelsOf(string app) => $"{{'all':'same','app':'{app}'}}";

    private static string SelectorOf(string app) => $"'selector':{{'matchLabels':{LabelsOf(app)}}}";

    private static string SpecOf(string app) => $$"""
        'spec':{ {{SelectorOf(app)}},'updateStrategy':{'type':'OnDelete'},
        'template':{'metadata':{'labels':{{LabelsOf(app)}} } } }
        """;

    private static T Read<T>(string name, string fields)
        where T : KubernetesObject, IDescribedKind
    {
        T value = Samples.Read<T>(name, fields);
        value.Metadata.Uid = "";
        ObjectDefaults.Apply(value);
        return value;
    }

    private sealed record Cost(string Name, long Bytes, int Requests);

    private sealed class Meter(MemoryServer server, TimeProvider time, List<Cost> costs)
    {
        private static readonly TimeSpan Settling = TimeSpan.FromSeconds(4);
        private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

        public Task RunAsync(params (string Name, int Count, Action<int> Change)[] phases) =>
            server.ControlAsync(time, async () =>
            {
                foreach ((string name, int count, Action<int> change) in phases)
                {
                    await Task.Delay(Settling, time);
                    (long bytes, int requests) = (GC.GetAllocatedBytesForCurrentThread(), server.Requests);
                    for (int index = 0; index < count; index++)
                    {
                        change(index);
                        await Task.Delay(Interval, time);
                    }

                    costs.Add(new(name, GC.GetAllocatedBytesForCurrentThread() - bytes, server.Requests - requests));
                }
            });
    }
}
