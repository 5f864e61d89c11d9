namespace Keelson.NodeAgent.Situation;

/// <summary>What an attempt of a container has of those parts of its spec that can change.</summary>
/// <param name="ContainerId">The attempt.</param>
/// <param name="Image">As the spec named it.</param>
/// <param name="Resources">As its control group has them.</param>
internal sealed record AppliedSpec(string ContainerId, string Image, ResourceRequirements Resources);
