namespace Keelson.NodeAgent.Volumes;

/// <summary>A file that a volume shows.</summary>
/// <param name="Path">Below the volume; may have folders.</param>
internal sealed record VolumeFile(string Path, byte[] Content, UnixFileMode Mode)
{
    /// <summary>Null for the agent's user.</summary>
    public uint? Owner { get; init; }
}
