namespace Keelson.NodeAgent.Runtime;

/// <summary>A file or folder of the node that a container sees: CRI's Mount.</summary>
/// <param name="HostPath">On the node.</param>
/// <param name="ContainerPath">In the container.</param>
public sealed record ContainerMount(string HostPath, string ContainerPath)
{
    public bool IsReadOnly { get; init; }

    /// <summary>None, HostToContainer or Bidirectional: who sees what is mounted below later.</summary>
    public string Propagation { get; init; } = "None";

    /// <summary>What is mounted below the mount is read-only too.</summary>
    public bool IsRecursivelyReadOnly { get; init; }

    /// <summary>The runtime gives its files the container's SELinux label.</summary>
    public bool IsRelabelled { get; init; }

    /// <summary>The id of an image whose files are mounted instead of a path of the node; else empty.</summary>
    public string Image { get; init; } = "";

    /// <summary>Empty for the whole image.</summary>
    public string ImageSubPath { get; init; } = "";
}
