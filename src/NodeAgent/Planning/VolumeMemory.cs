namespace Keelson.NodeAgent.Planning;

/// <summary>What the agent knows of a pod's volumes.</summary>
/// <param name="AreReady">Containers can be started.</param>
/// <param name="LookAgainAt">When to try again, or to bring them up to date; null for never.</param>
internal sealed record VolumeMemory(bool AreReady, DateTimeOffset? LookAgainAt)
{
    /// <summary>The pod's files are gone, as the pod is.</summary>
    public bool AreRemoved { get; init; }

    /// <summary>The pod as its volumes show it; null if they do not.</summary>
    public Pod? Shown { get; init; }
}
