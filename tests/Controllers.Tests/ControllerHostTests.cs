using Keelson.Controllers.Tests.Services;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;
using Keelson.Objects.RbacV1;

namespace Keelson.Controllers.Tests;

/// <summary>
/// Goal: the controllers work together against a real API server, with its checks and with the rights of their own
/// roles.
/// </summary>
[Category("Long")]
public sealed class ControllerHostTests
{
    private TestCluster _cluster = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _cluster = await TestCluster.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task BudgetAndQuota_FollowTheirPods()
    {
        const string Space = "limited";
        await _cluster.CreateAsync(Samples.Deployment(3), Space);
        await _cluster.CreateAsync(
            Samples.Read<PodDisruptionBudget>("b", "'spec':{'selector':{},'maxUnavailable':'50%'}"), Space);
        await _cluster.CreateAsync(
            Samples.Read<ResourceQuota>("q", "'spec':{'hard':{'pods':'3','count/configmaps':'3'}}"), Space);
        await TestCluster.UntilAsync("two of three may go", async () =>
            (await _cluster.RunPodsAsync(Space)).Count == 3
            && (await _cluster.Client.GetAsync<PodDisruptionBudget>(Space, "b")).Status.DisruptionsAllowed == 2);
        await UntilUsedAsync(3);

        await _cluster.Client.DeleteAsync<Deployment>(Space, "web");
        await UntilUsedAsync(0);

        Task UntilUsedAsync(int pods) => TestCluster.UntilAsync($"{pods} pods and the root certificate", async () =>
            (await _cluster.Client.GetAsync<ResourceQuota>(Space, "q")).Status.Used is { } used
            && used["pods"].Value == pods && used["count/configmaps"].Value == 1);
    }

    [Test]
    public async Task Deployment_IsRolledOut_AndUpdated()
    {
        Deployment web = Samples.Deployment(3);
        await _cluster.CreateAsync(web, "rollout");
        await UntilCompleteAsync("1");

        web = await _cluster.Client.GetAsync<Deployment>("rollout", "web");
        web.Spec.Template.Spec.Containers![0].Image = "web:2";
        await _cluster.Client.UpdateAsync(web);
        await UntilCompleteAsync("2");
        IReadOnlyList<Pod> pods = await _cluster.RunPodsAsync("rollout");
        Assert.That(
            pods.Select(static pod => pod.Spec.Containers![0].Image), Is.EqualTo(new[] { "web:2", "web:2", "web:2" }));

        await TestCluster.UntilAsync("events of the rollout", async () =>
            (await _cluster.Client.ListAsync<Event>("rollout")).Items.Any(static next =>
                next is { Reason: "ScalingReplicaSet", Source.Component: "deployment-controller" }
                && next.Message.EndsWith("from 0 to 3", StringComparison.Ordinal)));
    }

    [TestCase("NonIndexed")]
    [TestCase("Indexed")]
    public async Task Job_Completes(string mode)
    {
        string space = $"job-{mode.ToLowerInvariant()}";
        var job = new Job
        {
            Metadata = new ObjectMeta { Name = "sum" },
            Spec = new JobSpec
            {
                Completions = 3,
                Parallelism = 2,
                CompletionMode = mode,
                Template = Samples.Template(),
            },
        };
        job.Spec.Template.Spec.RestartPolicy = "Never";
        await _cluster.CreateAsync(job, space);
        await TestCluster.UntilAsync("the job is complete", async () =>
        {
            await _cluster.EndPodsAsync(space);
            job = await _cluster.Client.GetAsync<Job>(space, "sum");
            return job.Status.Conditions?.Exists(static condition => condition.Type == "Complete") == true;
        });
        Assert.That(
            (job.Status.Succeeded, job.Status.Failed, job.Status.CompletedIndexes),
            Is.EqualTo((3, 0, mode == "Indexed" ? "0-2" : "")));
        await TestCluster.UntilAsync("its pods are free", async () =>
            (await _cluster.Client.ListAsync<Pod>(space)).Items
                .All(static pod => pod.Metadata.Finalizers is null or []));
    }

    [Test]
    public async Task Job_WhoseIndexesFail_SaysWhich()
    {
        var job = new Job
        {
            Metadata = new ObjectMeta { Name = "sum" },
            Spec = new JobSpec
            {
                Completions = 3,
                Parallelism = 3,
                CompletionMode = "Indexed",
                BackoffLimitPerIndex = 0,
                Template = Samples.Template(),
            },
        };
        job.Spec.Template.Spec.RestartPolicy = "Never";
        await _cluster.CreateAsync(job, "job-failed");
        await TestCluster.UntilAsync("the job has failed", async () =>
        {
            await _cluster.EndPodsAsync("job-failed", "Failed");
            job = await _cluster.Client.GetAsync<Job>("job-failed", "sum");
            return job.Status.Conditions?.Exists(
                static condition => condition is { Type: "Failed", Reason: "FailedIndexes" })
                == true;
        });
        Assert.That((job.Status.Failed, job.Status.FailedIndexes), Is.EqualTo((3, "0-2")));
    }

    /// <summary>The job was deleted without its pods while no controller ran.</summary>
    [Test]
    public async Task PodOfAForgottenJob_IsFree()
    {
        await CreateAllAsync("forgotten", "any");
        var pod = new Pod
        {
            Metadata = new ObjectMeta
            {
                Name = "left",
                Namespace = "forgotten",
                Labels = new Dictionary<string, string> { ["batch.kubernetes.io/job-name"] = "gone" },
                Finalizers = ["batch.kubernetes.io/job-tracking"],
            },
            Spec = Samples.Template().Spec,
        };
        await _cluster.Client.CreateAsync(pod);
        await TestCluster.UntilAsync("the pod is free", async () =>
            (await _cluster.Client.GetAsync<Pod>("forgotten", "left")).Metadata.Finalizers is null or []);
    }

    [Test]
    public async Task Service_LeadsToItsPods()
    {
        Service web = ServiceSamples.Web();
        web.Spec.ClusterIP = "";
        await _cluster.CreateAsync(web, "service");
        Pod pod = ServiceSamples.Pod(1);
        await _cluster.Client.CreateAsync(new Node { Metadata = new ObjectMeta { Name = pod.Spec.NodeName } });
        pod.Spec.Containers![0].Name = "main";
        pod.Spec.Containers[0].Image = "web:1";
        Pod created = await _cluster.CreateAsync(pod, "service");
        created.Status = pod.Status;
        created.Status.PodIPs = [new PodIP { Ip = pod.Status.PodIP }];
        await _cluster.Client.UpdateStatusAsync(created);
        await TestCluster.UntilAsync("a slice", async () =>
            (await _cluster.Client.ListAsync<EndpointSlice>("service")).Items is
                [{ Endpoints: [{ Conditions.Ready: true }] }]);
        await TestCluster.UntilAsync("endpoints", async () =>
            (await _cluster.Client.FindAsync<Endpoints>("service", "web"))?.Subsets is
                [{ Addresses: [{ Ip: "10.0.0.1" }] }]);
        await _cluster.Client.DeleteAsync<Service>("service", "web");
        await TestCluster.UntilAsync("the endpoints are gone", async () =>
            await _cluster.Client.FindAsync<Endpoints>("service", "web") is null);
    }

    [Test]
    public async Task Namespace_HasWhatPodsNeed()
    {
        await _cluster.CreateAsync(new ConfigMap { Metadata = new ObjectMeta { Name = "any" } }, "new");
        await TestCluster.UntilAsync("the service account and the certificates", async () =>
            await _cluster.Client.FindAsync<ServiceAccount>("new", "default") is not null
            && (await _cluster.Client.FindAsync<ConfigMap>("new", "kube-root-ca.crt"))?.Data!["ca.crt"]
                == TestCluster.RootCertificates);
    }

    [Test]
    public async Task CollectingRole_HasTheRulesOfOthers() => await TestCluster.UntilAsync(
        "admin may do what view may", async () =>
        {
            ClusterRole admin = await _cluster.Client.GetAsync<ClusterRole>("", "admin");
            ClusterRole part = await _cluster.Client.GetAsync<ClusterRole>("", "system:aggregate-to-view");
            return part.Rules!.TrueForAll(rule => admin.Rules?.Exists(rule.DeepEquals) == true);
        });

    [TestCase("Background", 0)]
    [TestCase("Foreground", 0)]
    [TestCase("Orphan", 2)]
    public async Task DeletedDeployment_TakesItsPodsAlong_UnlessTheyShallStay(string policy, int left)
    {
        string space = $"delete-{policy.ToLowerInvariant()}";
        await _cluster.CreateAsync(Samples.Deployment(2), space);
        await TestCluster.UntilAsync("two pods", async () => (await ListPodsAsync(space)).Count == 2);
        await _cluster.Client.DeleteAsync<Deployment>(
            space, "web", new DeleteOptions { PropagationPolicy = policy });
        await TestCluster.UntilAsync("the deployment is gone", async () =>
            await _cluster.Client.FindAsync<Deployment>(space, "web") is null);
        if (left > 0)
        {
            ReplicaSet set = (await _cluster.Client.ListAsync<ReplicaSet>(space)).Items.Single();
            Assert.That(set.Metadata.OwnerReferences, Is.Null.Or.Empty);
        }

        await TestCluster.UntilAsync($"{left} pods are left", async () => (await ListPodsAsync(space)).Count == left);
    }

    /// <summary>Upstream's conformance tests demand the same.</summary>
    [Test]
    public async Task ObjectsThatOwnEachOther_DoNotWaitForEachOther()
    {
        ConfigMap[] circle = await CreateAllAsync("circle", "a", "b", "c");
        for (int index = 0; index < circle.Length; index++)
        {
            await OwnAsync(circle[(index + 1) % circle.Length], circle[index]);
        }

        await _cluster.Client.DeleteAsync<ConfigMap>(
            "circle", "a", new DeleteOptions { PropagationPolicy = "Foreground" });
        await TestCluster.UntilAsync("all are gone", async () =>
            (await _cluster.Client.ListAsync<ConfigMap>("circle")).Items
                .All(static map => map.Metadata.Name == "kube-root-ca.crt"));
    }

    [Test]
    public async Task OwnerThatWaits_Goes_WhenItsObjectStaysWithAnother()
    {
        ConfigMap[] all = await CreateAllAsync("two-owners", "ending", "staying", "owned");
        await OwnAsync(all[2], all[0], all[1]);
        await _cluster.Client.DeleteAsync<ConfigMap>(
            "two-owners", "ending", new DeleteOptions { PropagationPolicy = "Foreground" });
        await TestCluster.UntilAsync("the owner is gone", async () =>
            await _cluster.Client.FindAsync<ConfigMap>("two-owners", "ending") is null);
        ConfigMap owned = await _cluster.Client.GetAsync<ConfigMap>("two-owners", "owned");
        Assert.That(owned.Metadata.OwnerReferences!.Select(static owner => owner.Name), Is.EqualTo(["staying"]));
    }

    [Test]
    public async Task DeletedNamespace_IsEmptiedFirst()
    {
        await _cluster.CreateAsync(Samples.Deployment(2), "full");
        await TestCluster.UntilAsync("two pods", async () => (await ListPodsAsync("full")).Count == 2);
        await _cluster.Client.DeleteAsync<Namespace>("", "full");
        await TestCluster.UntilAsync("the namespace is gone", async () =>
            await _cluster.Client.FindAsync<Namespace>("", "full") is null);
        Assert.That(await ListPodsAsync("full"), Is.Empty);
        Assert.That((await _cluster.Client.ListAsync<ConfigMap>("full")).Items, Is.Empty);
    }

    /// <summary>The pod has no node, so nothing but its job's finalizer holds it.</summary>
    [TestCase("plain", null)]
    [TestCase("per-index", 3)]
    public async Task DeletedNamespace_WithAJobThatWantsANewPod_Goes(string name, int? limitPerIndex)
    {
        string space = $"ending-{name}";
        var job = new Job
        {
            Metadata = new ObjectMeta { Name = "sum" },
            Spec = new JobSpec
            {
                Completions = 2,
                CompletionMode = "Indexed",
                BackoffLimitPerIndex = limitPerIndex,
                Template = Samples.Template(),
            },
        };
        job.Spec.Template.Spec.RestartPolicy = "Never";
        await _cluster.CreateAsync(job, space);
        await TestCluster.UntilAsync("a pod", async () => (await ListPodsAsync(space)).Count == 1);
        await _cluster.Client.DeleteAsync<Namespace>("", space);
        await TestCluster.UntilAsync("the namespace is gone", async () =>
            await _cluster.Client.FindAsync<Namespace>("", space) is null);
    }

    private async Task<ConfigMap[]> CreateAllAsync(string space, params string[] names)
    {
        List<ConfigMap> all = [];
        foreach (string name in names)
        {
            all.Add(await _cluster.CreateAsync(new ConfigMap { Metadata = new ObjectMeta { Name = name } }, space));
        }

        return [.. all];
    }

    private async Task OwnAsync(ConfigMap value, params ConfigMap[] owners)
    {
        value.Metadata.OwnerReferences = [.. owners.Select(static owner => new OwnerReference
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Name = owner.Metadata.Name,
            Uid = owner.Metadata.Uid,
            BlockOwnerDeletion = true,
        })];
        await _cluster.Client.UpdateAsync(value);
    }

    private async Task<IReadOnlyList<Pod>> ListPodsAsync(string space) =>
        (await _cluster.Client.ListAsync<Pod>(space)).Items;

    private Task UntilCompleteAsync(string revision) => TestCluster.UntilAsync($"revision {revision}", async () =>
    {
        await _cluster.RunPodsAsync("rollout");
        Deployment web = await _cluster.Client.GetAsync<Deployment>("rollout", "web");
        return web.Metadata.Annotations?.GetValueOrDefault("deployment.kubernetes.io/revision") == revision
            && web.Status is { Replicas: 3, UpdatedReplicas: 3, AvailableReplicas: 3 }
            && web.Status.Conditions!.Exists(static condition => condition.Reason == "NewReplicaSetAvailable");
    });
}
