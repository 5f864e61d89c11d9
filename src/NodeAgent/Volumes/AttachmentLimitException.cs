namespace Keelson.NodeAgent.Volumes;

/// <summary>The node can have no more volumes of a driver, although the scheduler thought so.</summary>
internal sealed class AttachmentLimitException() : IOException(
    "Node has reached its volume attachment limit, rejecting pod")
{
    public const string Reason = "VolumeAttachmentLimitExceeded";
}
