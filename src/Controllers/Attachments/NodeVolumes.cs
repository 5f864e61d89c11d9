using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Attachments;

/// <summary>What is attached to one node, and what its pods need.</summary>
/// <param name="Node">Null if the node is gone.</param>
/// <param name="Attachments">By the names of their volumes in the node's status.</param>
internal sealed record NodeVolumes(
    Node? Node, IReadOnlyDictionary<string, VolumeAttachment> Attachments, IReadOnlySet<string> Needed);
