using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests;

/// <summary>Goal: a clock that is set neither ends anything early nor puts it off.</summary>
public sealed class SetClockTests
{
    private const string Space = "night";

    [Test]
    public void Age_GoesOn_WhateverTheDateDoes([Values(-8, 8)] int hours)
    {
        DateTimeOffset stored = Samples.Now.AddSeconds(-5);
        var first = new Moment(Samples.Now, TimeSpan.Zero);
        first.Since(stored);
        var second = new Moment(Samples.Now.AddHours(hours), TimeSpan.FromSeconds(2), first.Queried);
        Assert.That(second.Since(stored), Is.EqualTo(TimeSpan.FromSeconds(7)));
    }

    [Test]
    public async Task ClockSetForward_EndsNoNode_NoPod_AndNoJob()
    {
        var time = new ShiftedTime();
        await using TestCluster cluster = await TestCluster.StartAsync(time);
        ApiClient client = cluster.Client;
        var job = new Job
        {
            Metadata = new ObjectMeta { Name = "sum" },
            Spec = new JobSpec { ActiveDeadlineSeconds = 600, Parallelism = 1, Template = Samples.Template() },
        };
        job.Spec.Template.Spec.RestartPolicy = "Never";
        job = await cluster.CreateAsync(job, Space);
        await TestCluster.UntilAsync("the job runs", async () =>
            (await client.GetAsync<Job>(Space, "sum")).Status.Active == 1);
        var node = new Node { Metadata = new ObjectMeta { Name = "pier" } };
        node.Spec.Taints = [new Taint { Key = "leak", Effect = "NoExecute", TimeAdded = time.GetUtcNow() }];
        node.Status.Conditions = [new NodeCondition { Type = "Ready", Status = "True" }];
        await client.CreateAsync(node);
        await cluster.CreateAsync(PodOnThePier("patient", seconds: 600), Space);
        await EvictAsync(cluster, "before");

        time.Date = TimeSpan.FromHours(8);
        await EvictAsync(cluster, "after");
        await client.PatchAsync(
            node, """{"metadata":{"labels":{"kubernetes.io/os":"linux"}}}"""u8.ToArray(), PatchType.Merge);
        await client.PatchAsync(job, """{"spec":{"parallelism":2}}"""u8.ToArray(), PatchType.Merge);
        await TestCluster.UntilAsync("the node and the job were looked at", async () =>
            (await client.GetAsync<Node>("", "pier")).Metadata.Labels!.ContainsKey("beta.kubernetes.io/os")
            && (await client.GetAsync<Job>(Space, "sum")).Status.Active == 2);
        Assert.That((await client.GetAsync<Node>("", "pier")).Status.Conditions![0].Status, Is.EqualTo("True"));
        Assert.That((await client.GetAsync<Pod>(Space, "patient")).Metadata.DeletionTimestamp, Is.Null);
    }

    /// <summary>Proves that the controller has looked at all pods of the node.</summary>
    private static async Task EvictAsync(TestCluster cluster, string name)
    {
        await cluster.CreateAsync(PodOnThePier(name, seconds: 0), Space);
        await TestCluster.UntilAsync($"{name} is evicted", async () =>
            (await cluster.Client.GetAsync<Pod>(Space, name)).Metadata.DeletionTimestamp is not null);
    }

    private static Pod PodOnThePier(string name, int seconds)
    {
        var pod = new Pod { Metadata = new ObjectMeta { Name = name }, Spec = Samples.Template().Spec };
        pod.Spec.NodeName = "pier";
        pod.Spec.Tolerations =
            [new Toleration { Operator = "Exists", Effect = "NoExecute", TolerationSeconds = seconds }];
        return pod;
    }
}
