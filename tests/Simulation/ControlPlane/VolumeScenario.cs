using System.Text;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Stateful sets whose claims get directories, or contend for volumes that exist. One of them grows and shrinks, and
/// its claims go with its pods.
/// </summary>
internal sealed class VolumeScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string NamespaceName = "stores";
    private const int Nodes = 3;
    private const int Changes = 3;

    private readonly Dictionary<string, KubernetesObject> _objects = new(StringComparer.Ordinal);

    /// <summary>
    /// All directory removals that nodes have confirmed; kept here because the nodes may be deleted afterwards.
    /// </summary>
    private readonly HashSet<string> _removed = [];

    public async Task RunAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = { Name = NamespaceName } });
        foreach ((string name, string mode) in new[] { ("local", "WaitForFirstConsumer"), ("shared", "Immediate") })
        {
            await user.Client.CreateAsync(new StorageClass
            {
                Metadata = { Name = name },
                Provisioner = "kubernetes.io/no-provisioner",
                VolumeBindingMode = mode,
            });
            for (int node = 0; node < Nodes; node++)
            {
                await user.Client.CreateAsync(VolumeOf(name, node));
            }
        }

        StatefulSet shrinking = await user.Client.CreateAsync(SetOf("db", 2, [null]));
        await user.Client.CreateAsync(SetOf("cache", Nodes, ["local", "shared"]));
        for (int change = 0; change < Changes; change++)
        {
            await user.PauseAsync(90);
            byte[] patch = Encoding.UTF8.GetBytes($$"""{"spec":{"replicas":{{user.Random.Below(4)}} } }""");
            await user.Client.PatchAsync(shrinking, patch, PatchType.Merge);
        }
    }

    public void Observe(ObjectChange change)
    {
        if (change.After is PersistentVolume or PersistentVolumeClaim or Node
            or Pod { Metadata.Namespace: NamespaceName })
        {
            _objects[change.Key] = change.After;
        }
        else if (!_objects.Remove(change.Key))
        {
            return;
        }

        foreach (PersistentVolumeClaim claim in All<PersistentVolumeClaim>().Where(VolumeMatching.IsBound))
        {
            PersistentVolume? volume = Find<PersistentVolume>(claim.Spec.VolumeName);
            verdict.Require(
                volume?.Spec.ClaimRef?.Uid == claim.Metadata.Uid && volume.Status.Phase == "Bound"
                    && claim.Status.Phase != "Lost",
                $"{claim.Metadata.Name} has lost its volume");
        }

        if (change is { Before: Pod { Spec.NodeName: "" }, After: Pod { Spec.NodeName: not "" } pod })
        {
            RequireVolumes(pod);
        }
        else if (change is { IsDelete: true, Before: PersistentVolume gone })
        {
            verdict.Require(
                _removed.Contains(NodeDirectories.RemovalPrefix + gone.Metadata.Name),
                $"{gone.Metadata.Name} has gone before its data");
        }
        else if (change.After is Node { Metadata.Annotations: { } responses })
        {
            _removed.UnionWith(responses.Keys.Where(key => responses[key] == NodeDirectories.Done));
        }
    }

    public async Task<string?> FindUnfinishedAsync()
    {
        IEnumerable<string> faults =
        [
            .. (await user.Client.ListAsync<StatefulSet>(NamespaceName)).Items
                .Where(static set => set.Status.ReadyReplicas != set.Spec.Replicas)
                .Select(static set => $"{set.Metadata.Name} has {set.Status.ReadyReplicas} ready pods"),
            .. All<PersistentVolume>().Where(static volume => volume.Status.Phase != "Bound")
                .Select(static volume => $"{volume.Metadata.Name} is {volume.Status.Phase}"),
            .. All<PersistentVolumeClaim>().Where(static claim => claim.Metadata.DeletionTimestamp is not null)
                .Select(static claim => $"{claim.Metadata.Name} does not go"),
            .. All<Node>().SelectMany(static node => node.Metadata.Annotations!.Keys)
                .Where(static key => key.StartsWith(NodeDirectories.RemovalPrefix, StringComparison.Ordinal))
                .Select(static key => $"{key} is left"),
        ];
        return faults.FirstOrDefault();
    }

    private static PersistentVolume VolumeOf(string storageClass, int node)
    {
        var volume = new PersistentVolume { Metadata = { Name = $"{storageClass}-{node}" } };
        (volume.Spec.StorageClassName, volume.Spec.AccessModes) = (storageClass, ["ReadWriteOnce"]);
        volume.Spec.Capacity = new() { ["storage"] = Quantity.Parse($"{1 + node}Gi") };
        volume.Spec.HostPath = new() { Path = $"/{storageClass}" };
        var name = new NodeSelectorRequirement
        {
            Key = "kubernetes.io/hostname",
            Operator = "In",
            Values = [$"simulated-{node}"],
        };
        volume.Spec.NodeAffinity = storageClass != "local"
            ? null
            : new() { Required = new() { NodeSelectorTerms = [new() { MatchExpressions = [name] }] } };
        return volume;
    }

    /// <param name="replicas">The initial number of replicas.</param>
    /// <param name="classes">
    /// The claims' storage classes; null means the default class and adds an ephemeral volume.
    /// </param>
    private static StatefulSet SetOf(string name, int replicas, string?[] classes)
    {
        static PersistentVolumeClaimSpec SpecOf(string? storageClass) => new()
        {
            StorageClassName = storageClass,
            AccessModes = ["ReadWriteOnce"],
            Resources = { Requests = new() { ["storage"] = Quantity.Parse("1Gi") } },
        };

        var set = new StatefulSet { Metadata = ClusterUser.Meta(NamespaceName, name) };
        (set.Spec.Replicas, set.Spec.PodManagementPolicy) = (replicas, "Parallel");
        set.Spec.Template = ClusterUser.Template($"app={name}", ("stop-after", "2s"));
        set.Spec.Selector = new() { MatchLabels = set.Spec.Template.Metadata.Labels };
        set.Spec.PersistentVolumeClaimRetentionPolicy = new() { WhenScaled = "Delete", WhenDeleted = "Delete" };
        set.Spec.VolumeClaimTemplates =
        [
            .. classes.Select(static item =>
                new PersistentVolumeClaim { Metadata = { Name = item ?? "data" }, Spec = SpecOf(item) }),
        ];
        set.Spec.Template.Spec.Volumes = !classes.Contains(null) ? null
            : [new() { Name = "scratch", Ephemeral = new() { VolumeClaimTemplate = new() { Spec = SpecOf(null) } } }];
        return set;
    }

    private void RequireVolumes(Pod pod)
    {
        foreach (string name in PodObjects.VolumeClaimsOf(pod))
        {
            PersistentVolume? volume = Find<PersistentVolume>(Find<PersistentVolumeClaim>(name)?.Spec.VolumeName ?? "");
            verdict.Require(
                volume is not null && volume.Spec.NodeAffinity?.Required!.NodeSelectorTerms![0].MatchExpressions![0]
                    .Values!.Contains(pod.Spec.NodeName) != false,
                $"{pod.Metadata.Name} is on {pod.Spec.NodeName}, where {name} has no volume");
        }
    }

    private IEnumerable<T> All<T>() => _objects.Values.OfType<T>();

    private T? Find<T>(string name)
        where T : KubernetesObject => All<T>().FirstOrDefault(item => item.Metadata.Name == name);
}
