namespace Keelson.Objects;

/// <summary>
/// The names by which the built-in provisioner and the nodes coordinate directory volumes. They communicate through
/// annotations on the Node, which the node may read and write anyway.
/// </summary>
public static class NodeDirectories
{
    public const string Provisioner = "volumes.keelson/directory";

    /// <summary>The class that is made for the provisioner.</summary>
    public const string ClassName = "standard";

    /// <summary>Set by a node that keeps such volumes: the directory that they are in.</summary>
    public const string RootAnnotation = "volumes.keelson/root";

    /// <summary>A volume's name follows. The value is <see cref="Requested"/>, then <see cref="Done"/>.</summary>
    public const string RemovalPrefix = "removal.volumes.keelson/";

    /// <summary>Set by the provisioner: the node shall remove the volume's data.</summary>
    public const string Requested = "requested";

    /// <summary>Set by the node: the data is gone.</summary>
    public const string Done = "done";
}
