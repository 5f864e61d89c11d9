namespace Keelson.NodeAgent.Runtime;

/// <summary>A device of the node that a container gets.</summary>
/// <param name="HostPath">Where it is on the node.</param>
/// <param name="ContainerPath">Where the container finds it.</param>
/// <param name="IsReadOnly">The container cannot write to it.</param>
public sealed record ContainerDevice(string HostPath, string ContainerPath, bool IsReadOnly)
{
    /// <summary>Any of the letters r, w and m; replaces <see cref="IsReadOnly"/> unless it is null.</summary>
    public string? Permissions { get; init; }
}
