namespace Keelson.Objects;

/// <summary>
/// The names by which the built-in provisioner and the nodes coordinate directory volumes. They communicate through
/// annotations on the Node, which the node may read and write anyway.
/// </summary>
internal static class NodeDirectories
{
    public const string Provisioner = "volumes.keelson/directory";

    /// <summary>The class that is made for the provisioner.</summary>
    public const string ClassName = "standard";

    /// <summary>A provisioned volume is named so, followed by the UID of the claim that it was made for.</summary>
    public const string VolumePrefix = "pvc-";

    /// <summary>Set by a node that keeps such volumes: the directory that they are in.</summary>
    public const string RootAnnotation = "volumes.keelson/root";

    /// <summary>A volume's name follows. The value is <see cref="Requested"/>, then <see cref="Done"/>.</summary>
    public const string RemovalPrefix = "removal.volumes.keelson/";

    /// <summary>Set by the provisioner: the node shall remove the volume's data.</summary>
    public const string Requested = "requested";

    /// <summary>Set by the node: the data is gone.</summary>
    public const string Done = "done";

    /// <summary>"true" on every node. Without it, controllers of 0.6.0 would make <c>hostPath</c> volumes.</summary>
    public const string LocalAnnotation = "volumes.keelson/local";

    /// <summary>
    /// A volume's name follows. Set by the node when the directory exists; the provisioner replaces it with
    /// <see cref="CreatedAnnotation"/>.
    /// </summary>
    public const string CreationPrefix = "creation.volumes.keelson/";

    /// <summary>On a volume whose directory has existed, so that a missing one means missing data.</summary>
    public const string CreatedAnnotation = "volumes.keelson/created";

    /// <summary>
    /// A volume's name follows. Set with a removal request: the volume's path, if that is not in the node's directory.
    /// </summary>
    internal const string FormerPathPrefix = "path.volumes.keelson/";

    /// <summary>
    /// A volume's name follows. Set with a removal request whose data shall wait: "SECONDS NAMESPACE/CLAIM".
    /// </summary>
    internal const string KeepPrefix = "keep.volumes.keelson/";

    /// <summary>Set by a node with such data: for each volume, a line "NAME NAMESPACE/CLAIM".</summary>
    internal const string ReleasedAnnotation = "volumes.keelson/released";

    /// <summary>
    /// "true" on a claim that may get the released data of the volume that it names. Only users who may create volumes
    /// can set it, and a claim that they create gets it unless they write "false".
    /// </summary>
    internal const string RecoveryAnnotation = "volumes.keelson/recover";

    /// <summary>A volume's name follows. Set by the provisioner: it exists again, and needs its data.</summary>
    internal const string ReturnPrefix = "return.volumes.keelson/";

    /// <summary>Set by a node whose pods miss directories: for each, a line "NAMESPACE/CLAIM PATH".</summary>
    internal const string MissingAnnotation = "volumes.keelson/missing";
}
