using System.Text;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// A DaemonSet that is rolled out, a CronJob that forbids overlaps, and an autoscaler whose bounds change. No node has
/// two daemons, no scheduled time gets two jobs, and the autoscaler keeps its bounds.
/// </summary>
internal sealed class SetScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string NamespaceName = "sets";
    private const int Changes = 5;
    private const int ReplicasMax = 4;

    /// <summary>The nodes of the daemon pods that are not terminating, by pod uid.</summary>
    private readonly Dictionary<string, string> _daemons = new(StringComparer.Ordinal);
    private readonly HashSet<string> _times = new(StringComparer.Ordinal);
    private readonly HashSet<string> _unfinished = new(StringComparer.Ordinal);
    private int _bound = 1;

    public async Task RunAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = new ObjectMeta { Name = NamespaceName } });
        DaemonSet daemons = await user.Client.CreateAsync(new DaemonSet
        {
            Metadata = ClusterUser.Meta(NamespaceName, "agent"),
            Spec =
            {
                Selector = SelectorOf("agent"), Template = ClusterUser.Template("app=agent", ("stop-after", "3s")),
            },
        });
        CronJob cron = await user.Client.CreateAsync(NewCronJob());
        HorizontalPodAutoscaler autoscaler = await CreateAutoscalerAsync();
        for (int change = 1; change <= Changes; change++)
        {
            await user.PauseAsync(70);
            _bound = 1 + user.Random.Below(ReplicasMax);
            await PatchAsync(autoscaler, $$"""{"maxReplicas":{{_bound}} }""");
            await PatchAsync(
                daemons, $$"""{"template":{"spec":{"containers":[{"name":"main","image":"main:{{change}}"}] } } }""");
        }

        await PatchAsync(cron, """{"suspend":true}""");
    }

    public void Observe(ObjectChange change)
    {
        switch (change.Namespace == NamespaceName ? change.After ?? change.Before : null)
        {
            case Pod { Metadata.OwnerReferences: [{ Kind: "DaemonSet" }] } pod:
                ObserveDaemon(pod, isEnding: change.IsDelete || pod.Metadata.DeletionTimestamp is not null);
                break;
            case Job job:
                ObserveJob(job, change);
                break;
            case ReplicaSet set:
                verdict.Require(set.Spec.Replicas is >= 1 and <= ReplicasMax, $"scaled to {set.Spec.Replicas}");
                break;
        }
    }

    public async Task<string?> FindUnfinishedAsync()
    {
        int nodes = (await user.Client.ListAsync<Node>()).Items.Count;
        DaemonSetStatus daemons = (await user.Client.GetAsync<DaemonSet>(NamespaceName, "agent")).Status;
        ObjectList<Pod> pods = await user.Client.ListAsync<Pod>(NamespaceName, new() { LabelSelector = "app=agent" });
        int newest = pods.Items.Count(static pod => pod.Spec.Containers![0].Image == $"main:{Changes}");
        int scaled = (await user.Client.GetAsync<ReplicaSet>(NamespaceName, "busy")).Status.ReadyReplicas;
        return (pods.Items.Count, newest, daemons.UpdatedNumberScheduled, daemons.NumberReady) != (
            nodes, nodes, nodes, nodes)
            ? $"{nodes} nodes have {pods.Items.Count} daemons, {newest} new, {daemons.NumberReady} ready"
            : scaled != _bound ? $"the autoscaler has left {scaled} busy pods, and may have {_bound}"
            : _unfinished.Count > 0 ? $"the job {_unfinished.First()} does not end"
            : null;
    }

    private static LabelSelector SelectorOf(string name) => new() { MatchLabels = new() { ["app"] = name } };

    private static CronJob NewCronJob()
    {
        var cron = new CronJob { Metadata = ClusterUser.Meta(NamespaceName, "often") };
        (cron.Spec.Schedule, cron.Spec.TimeZone, cron.Spec.ConcurrencyPolicy) = ("* * * * *", "Etc/UTC", "Forbid");
        cron.Spec.JobTemplate.Spec.Template = ClusterUser.Template("app=often", ("run-for", "70s"));
        cron.Spec.JobTemplate.Spec.Template.Spec.RestartPolicy = "Never";
        return cron;
    }

    /// <summary>Its pods always use all that they request, however many there are.</summary>
    private async Task<HorizontalPodAutoscaler> CreateAutoscalerAsync()
    {
        PodTemplateSpec template = ClusterUser.Template("app=busy", ("cpu", "100m"));
        template.Spec.Containers![0].Resources.Requests = new() { ["cpu"] = Quantity.Parse("100m") };
        await user.Client.CreateAsync(new ReplicaSet
        {
            Metadata = ClusterUser.Meta(NamespaceName, "busy"),
            Spec = { Replicas = 1, Selector = SelectorOf("busy"), Template = template },
        });
        return await user.Client.CreateAsync(new HorizontalPodAutoscaler
        {
            Metadata = ClusterUser.Meta(NamespaceName, "busy"),
            Spec =
            {
                ScaleTargetRef = { ApiVersion = "apps/v1", Kind = "ReplicaSet", Name = "busy" },
                MaxReplicas = _bound,
                // The default window would expire, and change a condition, when the cluster should be quiet.
                Behavior = new() { ScaleDown = new() { StabilizationWindowSeconds = 60 } },
            },
        });
    }

    private async Task PatchAsync(KubernetesObject target, string spec) => await user.Client.PatchAsync(
        target, Encoding.UTF8.GetBytes($$"""{"spec":{{spec}} }"""), PatchType.Merge);

    private void ObserveDaemon(Pod pod, bool isEnding)
    {
        _daemons.Remove(pod.Metadata.Uid);
        if (!isEnding && pod.Status.Phase is not ("Succeeded" or "Failed"))
        {
            string node = pod.Spec.Affinity!.NodeAffinity!.RequiredDuringSchedulingIgnoredDuringExecution!
                .NodeSelectorTerms![0].MatchFields![0].Values![0];
            verdict.Require(!_daemons.ContainsValue(node), $"{pod.Metadata.Name} is a second daemon for {node}");
            _daemons[pod.Metadata.Uid] = node;
        }
    }

    private void ObserveJob(Job job, ObjectChange change)
    {
        string name = job.Metadata.Name;
        if (change.Before is null)
        {
            verdict.Require(_times.Add(name), $"the time of {name} has a second job");
            verdict.Require(_unfinished.Count == 0, $"{name} starts while {_unfinished.FirstOrDefault()} runs");
            _unfinished.Add(name);
        }

        if (change.IsDelete
            || job.Status.Conditions?.Exists(static condition => condition.Type is "Complete" or "Failed") == true)
        {
            _unfinished.Remove(name);
        }
    }
}
