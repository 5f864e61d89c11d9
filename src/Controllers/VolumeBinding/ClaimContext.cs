using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.VolumeBinding;

/// <summary>What decides about a claim.</summary>
/// <param name="Volumes">
/// At least the one that it names; if it names none, those that name it, and, unless its class waits for a pod, a best
/// one of the available volumes or else those that are pending.
/// </param>
/// <param name="Pods">The pods that name the claim.</param>
internal sealed record ClaimContext(
    IReadOnlyList<PersistentVolume> Volumes, IReadOnlyList<StorageClass> Classes, IReadOnlyList<Pod> Pods);
