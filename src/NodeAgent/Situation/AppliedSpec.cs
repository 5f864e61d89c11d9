namespace Keelson.NodeAgent.Situation;

/// <summary>The mutable parts of a container's spec, as applied to one attempt.</summary>
/// <param name="Image">As the spec named it.</param>
/// <param name="Resources">As its control group has them.</param>
internal sealed record AppliedSpec(string ContainerId, string Image, ResourceRequirements Resources);
