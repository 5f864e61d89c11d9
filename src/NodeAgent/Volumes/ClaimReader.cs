using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Situation;
using Keelson.Objects.Selection;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// Finds the persistent volume behind a pod's claim (kubernetes,
/// pkg/kubelet/volumemanager/populator/desired_state_of_world_populator.go: createVolumeSpec).
/// </summary>
internal sealed class ClaimReader(AgentContext agent)
{
    /// <summary>A volume that has no claim is returned as it is.</summary>
    /// <exception cref="ConfigException">The pod cannot have it, or not yet.</exception>
    public async Task<PodVolume> ResolveAsync(PodVolume volume, CancellationToken cancellation)
    {
        (Pod pod, Volume source, _, _) = volume;
        if (volume.ClaimName is not { } name)
        {
            return volume;
        }

        string subject = $"PVC {pod.Metadata.Namespace}/{name}";
        PersistentVolumeClaim claim = await ReadAsync<PersistentVolumeClaim>(
            pod.Metadata.Namespace, name, $"error processing {subject}: failed to fetch PVC", cancellation);
        Refuse(subject, Validate(claim));
        if (source.Ephemeral is not null
            && claim.Metadata.OwnerReferences?.Exists(
                reference => reference.Controller == true && reference.Uid == pod.Metadata.Uid)
                != true)
        {
            throw new ConfigException($"{subject} was not created for pod {pod.Metadata.Namespace}/"
                + $"{pod.Metadata.Name} (pod is not owner)");
        }

        string bound = claim.Spec.VolumeName;
        PersistentVolume persistent = await ReadAsync<PersistentVolume>(
            "", bound, $"error processing {subject}: failed to fetch PV {bound}", cancellation);
        Refuse(subject, Validate(persistent, claim));
        volume = volume with { Claim = claim, Persistent = persistent };
        return !IsUsedInOtherMode(volume) ? volume : throw new ConfigException(volume.IsBlock
            ? $"volume {source.Name} has volumeMode Block, but is specified in volumeMounts"
            : $"volume {source.Name} has volumeMode Filesystem, but is specified in volumeDevices");
    }

    /// <exception cref="ConfigException">The volume is for other nodes.</exception>
    public async Task CheckNodeAsync(PodVolume volume, CancellationToken cancellation)
    {
        if (volume.Persistent?.Spec.NodeAffinity?.Required?.NodeSelectorTerms is not { } terms)
        {
            return;
        }

        bool Fits(Node node) => terms.Exists(term => new NodeTerm(term).Matches(node));
        // The node may have got its labels since it was last read.
        if (!Fits(agent.Node.Latest) && !Fits(await agent.Node.ReadAsync(cancellation)))
        {
            throw new VolumeException("NodeAffinity check", "no matching NodeSelectorTerms");
        }
    }

    private static void Refuse(string subject, string? error)
    {
        if (error is not null)
        {
            throw new ConfigException($"error processing {subject}: {error}");
        }
    }

    /// <summary>A claim that is being deleted serves its pods for as long as it is protected.</summary>
    private static string? Validate(PersistentVolumeClaim claim) =>
        claim.Metadata.DeletionTimestamp is not null
            && claim.Metadata.Finalizers?.Contains(WellKnown.ClaimFinalizer) != true ? "PVC is being deleted"
        : claim.Status.Phase != "Bound" ? "PVC is not bound"
        : claim.Spec.VolumeName.Length == 0 ? "PVC has empty pvc.Spec.VolumeName"
        : null;

    private static string? Validate(PersistentVolume volume, PersistentVolumeClaim claim) => volume.Spec.ClaimRef switch
    {
        null => $"found PV object {volume.Metadata.Name} but it has a nil pv.Spec.ClaimRef indicating it is not yet "
            + "bound to the claim",
        { Uid: var uid } when uid != claim.Metadata.Uid => $"found PV object {volume.Metadata.Name} but its "
            + $"pv.Spec.ClaimRef.UID {uid} does not point to claim.UID {claim.Metadata.Uid}",
        _ => null,
    };

    private static bool IsUsedInOtherMode(PodVolume volume) => ContainerRules.AllOf(volume.Pod.Spec).Any(container =>
        (volume.IsBlock
            ? container.VolumeMounts?.Exists(mount => mount.Name == volume.Source.Name)
            : container.VolumeDevices?.Exists(device => device.Name == volume.Source.Name)) == true);

    private async Task<T> ReadAsync<T>(string ns, string name, string failure, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind
    {
        try
        {
            return await agent.Client.GetAsync<T>(ns, name, cancellation);
        }
        catch (ApiException exception)
        {
            throw new ConfigException($"{failure} from API server: {exception.Message}");
        }
    }
}
