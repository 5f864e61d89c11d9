namespace Keelson.NodeAgent.Situation;

/// <summary>Where a volume that is ready lies on the node, and how containers may have it.</summary>
/// <param name="Path">A folder or a file; a device for a volume in block mode.</param>
internal sealed record VolumeRoot(string Path)
{
    /// <summary>Read-only regardless of the containers' volume mounts.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>The runtime may give its files the SELinux label of the pod.</summary>
    public bool MayBeRelabelled { get; init; }

    /// <summary>If set, no container starts while the path is missing: the runtime would create it, empty.</summary>
    public string? ErrorIfMissing { get; init; }
}
