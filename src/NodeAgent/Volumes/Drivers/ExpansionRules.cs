using Grpc.Core;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Status;

namespace Keelson.NodeAgent.Volumes.Drivers;

/// <summary>
/// When a node grows a volume, and what it writes into the claim: the other half of what the resizer of a driver does
/// (kubernetes, pkg/volume/util/operationexecutor/node_expander.go and pkg/volume/util/resize_util.go).
/// </summary>
internal static class ExpansionRules
{
    public const string Storage = "storage";

    private const string InProgress = "NodeResizeInProgress";
    private const string Error = "NodeResizeError";

    private static readonly string[] Conditions =
        ["Resizing", "FileSystemResizePending", "ControllerResizeError", Error];

    public static Quantity SizeOf(PersistentVolumeClaim claim) =>
        claim.Status.Capacity?.GetValueOrDefault(Storage) ?? default;

    /// <summary>
    /// The size to request from the driver when the volume has grown; null if the node has nothing to expand now.
    /// </summary>
    public static Quantity? SizeToRequest(PersistentVolumeClaim claim, Quantity ofVolume)
    {
        string? state = claim.Status.AllocatedResourceStatuses?.GetValueOrDefault(Storage);
        if (state is null && claim.Status.AllocatedResources is null)
        {
            // Older resizers write neither.
            return ofVolume;
        }

        Quantity size = claim.Status.AllocatedResources?.GetValueOrDefault(Storage) ?? ofVolume;
        // Another node has finished first, but each has to tell its own driver.
        bool isShared = IsFinished(claim, size) && claim.Spec.AccessModes?.Contains("ReadWriteMany") == true
            && claim.Metadata.Annotations?.ContainsKey("volume.kubernetes.io/node-expansion-not-required") != true;
        return isShared || state is "NodeResizePending" or InProgress ? size : null;
    }

    public static bool IsFinished(PersistentVolumeClaim claim, Quantity size) =>
        SizeOf(claim) >= size && claim.Status.AllocatedResourceStatuses?.ContainsKey(Storage) != true;

    public static void Start(PersistentVolumeClaimStatus status) => Set(status, InProgress);

    public static void Finish(PersistentVolumeClaimStatus status, Quantity size)
    {
        (status.Capacity ??= [])[Storage] = size;
        status.AllocatedResourceStatuses?.Remove(Storage);
        status.Conditions?.RemoveAll(static condition => Conditions.Contains(condition.Type));
    }

    /// <summary>A size that the driver can never give is not requested again.</summary>
    public static void Fail(PersistentVolumeClaimStatus status, DriverException failure, DateTimeOffset now)
    {
        if (failure.Code is StatusCode.InvalidArgument or StatusCode.OutOfRange or StatusCode.NotFound)
        {
            Set(status, "NodeResizeInfeasible");
        }

        if (!(status.Conditions ??= []).Exists(static condition => condition.Type == Error))
        {
            status.Conditions.Add(new PersistentVolumeClaimCondition
            {
                Type = Error,
                Status = "True",
                LastTransitionTime = PodStatuses.Seconds(now),
                Message = $"failed to expand pvc with {failure.Message}",
            });
        }
    }

    private static void Set(PersistentVolumeClaimStatus status, string state)
    {
        if (status.AllocatedResourceStatuses?.ContainsKey(Storage) == true)
        {
            status.AllocatedResourceStatuses[Storage] = state;
        }
    }
}
