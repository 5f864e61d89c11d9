using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Decides how a past claim is printed. A claim whose data may still exist names its volume: the output is usually
/// applied before its warnings are read, and the claim must then wait for its data instead of getting an empty volume.
/// </summary>
/// <param name="NamesVolume">The claim has to be applied with the name of its volume.</param>
/// <param name="Warning">Null if there is nothing to do or to know.</param>
internal sealed record ClaimAdvice(bool NamesVolume = false, string? Warning = null)
{
    /// <summary>No claim has the name now, and this one can get its data back.</summary>
    public bool IsNeeded { get; private init; }

    /// <summary>The claim would wait for its volume for ever, so it loses the name even if a person wrote it.</summary>
    public bool DropsVolume { get; private init; }

    /// <summary>The nodes matter to <see cref="Of"/> only once the claim has lost its volume.</summary>
    public static bool NeedsNodes(PersistentVolume? volume, PersistentVolumeClaim? live) =>
        volume is null || (!IsBound(volume, live) && VolumeMatching.NodeOfDirectory(volume) is not null);

    /// <param name="volume">The claim's volume as it is now; null if it is gone.</param>
    /// <param name="live">The claim that has the past claim's name now; null if there is none.</param>
    public static ClaimAdvice Of(
        PastClaim claim, PersistentVolume? volume, PersistentVolumeClaim? live, IReadOnlyList<Node> nodes)
    {
        if (volume is not null && IsBound(volume, live))
        {
            // If the claim was applied with the name, `kubectl apply` without it would try to remove it.
            return new ClaimAdvice(live!.Metadata.Annotations?.ContainsKey(ServerFields.BoundByController) != true);
        }

        (bool hasData, string? text) = FindData(claim, volume, nodes);
        string? obstacle = !hasData || live is null ? null
            : live.Metadata.DeletionTimestamp is not null ? "it is still being deleted, so first wait until it is gone"
            : live.Spec.VolumeName != claim.Volume
                ? $"the present claim does not have the volume {claim.Volume}, so first stop its pods and delete it"
            : null;
        return new ClaimAdvice(hasData, WarningOf(claim, obstacle, text))
        {
            IsNeeded = hasData && live is null,
            DropsVolume = !hasData && claim.IsProvisioned && live?.Spec.VolumeName != claim.Volume,
        };
    }

    /// <summary>A backup cannot tell what has become of the data, so the claim asks for any that may exist.</summary>
    /// <param name="volume">The claim's volume as the backup has it.</param>
    public static ClaimAdvice InBackup(PastClaim claim, PersistentVolume? volume)
    {
        bool isRetained = volume?.Spec.PersistentVolumeReclaimPolicy == "Retain";
        if (volume is not null && !isRetained && VolumeMatching.NodeOfDirectory(volume) is null)
        {
            string lost = $"if it was deleted, so was its volume {claim.Volume}, and it comes back without its data";
            return new ClaimAdvice(false, WarningOf(claim, lost)) { DropsVolume = claim.IsProvisioned };
        }

        string text = isRetained
            ? DescribeRetained(claim)
            : $"it waits for its volume {claim.Volume}, whose data a node may still keep. {DescribeReturn(claim)}. "
                + "If it stays Pending, its events say why";
        return new ClaimAdvice(true, WarningOf(claim, text)) { IsNeeded = true };
    }

    private static string? WarningOf(PastClaim claim, params string?[] parts) =>
        string.Join("; ", parts.OfType<string>()) is { Length: > 0 } text
            ? $"{claim.Changed.Resource}/{claim.Changed.Name}: {text}"
            : null;

    private static bool IsBound(PersistentVolume volume, PersistentVolumeClaim? live) =>
        live is { Metadata.DeletionTimestamp: null } && volume.Spec.ClaimRef?.Uid == live.Metadata.Uid;

    private static (bool HasData, string? Text) FindData(
        PastClaim claim, PersistentVolume? volume, IReadOnlyList<Node> nodes)
    {
        var own = new ReleasedVolume(claim.Volume, claim.Changed.Namespace, claim.Changed.Name);
        ObjectReference? holder = volume?.Spec.ClaimRef;
        if (holder is not null && (holder.Namespace != own.Namespace || holder.Name != own.Claim))
        {
            return (false, $"its volume {own.Name} now belongs to another claim, so it comes back without its data");
        }

        bool isHeld = holder is { Uid.Length: > 0 };
        bool isReclaimed = isHeld && volume!.Spec.PersistentVolumeReclaimPolicy != "Retain";
        if (volume is { Metadata.DeletionTimestamp: null } && !isReclaimed)
        {
            return (true, isHeld ? DescribeRetained(claim) : null);
        }

        if (own.FindKeeper(nodes) is { } keeper)
        {
            return (true, $"node {keeper.Metadata.Name} keeps its data until the time that `keelson status` shows. "
                + DescribeReturn(claim));
        }

        return isReclaimed && VolumeMatching.NodeOfDirectory(volume!) is { } owner
            && !nodes.Any(node => node.Metadata.Name == owner && Discards(node, own.Name))
            ? (true, $"node {owner} still has its data, and the claim waits until that node has released the volume "
                + $"{own.Name}. {DescribeReturn(claim)}. If it stays Pending, its events say why")
            : (false, $"its volume {own.Name} is gone or being deleted, and no node of the cluster offers its data, "
                + "so it comes back without its data");
    }

    /// <summary>For a volume that the node does not list. A node lists kept data as it reports the removal.</summary>
    private static bool Discards(Node node, string name) =>
        node.Metadata.Annotations?.GetValueOrDefault(NodeDirectories.RemovalPrefix + name) is { } removal
        && (removal == NodeDirectories.Done
            || !node.Metadata.Annotations.ContainsKey(NodeDirectories.KeepPrefix + name));

    private static string DescribeReturn(PastClaim claim) => claim.IsUnproven
        ? "The data may be a former tenant's, so the claim stays Pending until you allow it: kubectl annotate pvc -n "
            + $"{claim.Changed.Namespace} {claim.Changed.Name} {NodeDirectories.RecoveryAnnotation}=true"
        : "The claim gets the data back if a user who may create persistentvolumes applies it";

    /// <summary>
    /// A released volume still has the UID of its claim, and binds to no other until that is removed (kubernetes,
    /// pkg/controller/volume/persistentvolume/pv_controller.go: syncVolume).
    /// </summary>
    private static string DescribeRetained(PastClaim claim) =>
        $"its volume {claim.Volume} was retained, and the claim waits for it. To bind it again: "
        + $"kubectl patch pv {claim.Volume} -p 'spec: {{claimRef: {{uid: null}}}}'";
}
