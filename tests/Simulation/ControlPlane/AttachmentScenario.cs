using System.Text;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// A pod with a CSI volume moves from node to node, and the scenario acts as the driver's attacher. The volume must
/// never be attached to two nodes, and must end up on the pod's node.
/// </summary>
internal sealed class AttachmentScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string NamespaceName = "disks";
    private const string Finalizer = "external-attacher/hold";
    private const int Moves = 5;

    private readonly HashSet<string> _attachments = [];
    private string _node = "";
    private int _made;

    public async Task RunAsync()
    {
        await CreateVolumeAsync();
        var set = new StatefulSet { Metadata = ClusterUser.Meta(NamespaceName, "db") };
        set.Spec.Template = ClusterUser.Template("app=db", ("stop-after", "2s"));
        set.Spec.Selector = new() { MatchLabels = set.Spec.Template.Metadata.Labels };
        set.Spec.Template.Spec.Volumes = [new() { Name = "v", PersistentVolumeClaim = new() { ClaimName = "data" } }];
        set.Spec.PodManagementPolicy = "Parallel";
        set = await user.Client.CreateAsync(set);
        _ = AttachAsync();
        for (int move = 0; move < Moves; move++)
        {
            await user.PauseAsync(80);
            _node = $"simulated-{move % 3}";
            string patch =
                $$"""{"spec":{"template":{"spec":{"nodeSelector":{"kubernetes.io/hostname":"{{_node}}"} } } } }""";
            await user.Client.PatchAsync(set, Encoding.UTF8.GetBytes(patch), PatchType.Merge);
        }
    }

    public void Observe(ObjectChange change)
    {
        if (change.Resource == "volumeattachments")
        {
            _made += !change.IsDelete && _attachments.Add(change.Key) ? 1 : 0;
            _attachments.RemoveWhere(key => change.IsDelete && key == change.Key);
            verdict.Require(_attachments.Count <= 1, "the volume is attached to two nodes");
        }
    }

    public async Task<string?> FindUnfinishedAsync()
    {
        IEnumerable<string> found =
        [
            .. (await user.Client.ListAsync<Pod>(NamespaceName)).Items.Select(static pod => pod.Spec.NodeName),
            .. (await user.Client.ListAsync<VolumeAttachment>()).Items.Select(
                static attachment => attachment.Spec.NodeName),
            .. (await user.Client.ListAsync<Node>()).Items.Where(static node => node.Status.VolumesAttached is [_])
                .Select(static node => node.Metadata.Name),
        ];
        return found.SequenceEqual([_node, _node, _node]) && _made > 0
            ? null
            : $"pod, attachment and node's list should be on {_node}, and are on {string.Join(", ", found)}";
    }

    private async Task CreateVolumeAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = { Name = NamespaceName } });
        var volume = new PersistentVolume { Metadata = { Name = "disk" } };
        (volume.Spec.AccessModes, volume.Spec.Capacity) =
            (["ReadWriteOnce"], new() { ["storage"] = Quantity.Parse("1Gi") });
        volume.Spec.Csi = new() { Driver = "hold.example", VolumeHandle = "7" };
        await user.Client.CreateAsync(volume);
        var claim = new PersistentVolumeClaim { Metadata = ClusterUser.Meta(NamespaceName, "data") };
        (claim.Spec.AccessModes, claim.Spec.Resources.Requests) = (volume.Spec.AccessModes, volume.Spec.Capacity);
        (claim.Spec.StorageClassName, claim.Spec.VolumeName) = ("", "disk");
        await user.Client.CreateAsync(claim);
    }

    /// <summary>Attaching and detaching take seconds.</summary>
    private async Task AttachAsync()
    {
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(1 + user.Random.Below(8)), user.Time);
            foreach (VolumeAttachment attachment in (await user.Client.ListAsync<VolumeAttachment>()).Items)
            {
                bool isLeaving = attachment.Metadata.DeletionTimestamp is not null;
                if (isLeaving || attachment.Metadata.Finalizers is not [_])
                {
                    attachment.Metadata.Finalizers = isLeaving ? null : [Finalizer];
                    await user.Client.UpdateAsync(attachment);
                }
                else if (!attachment.Status.Attached)
                {
                    attachment.Status.Attached = true;
                    await user.Client.UpdateStatusAsync(attachment);
                }
            }
        }
    }
}
