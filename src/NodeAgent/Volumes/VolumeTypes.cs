using Keelson.NodeAgent.Context;

namespace Keelson.NodeAgent.Volumes;

/// <summary>All types of volume that nodes have.</summary>
internal static class VolumeTypes
{
    /// <summary>For one pod. The first that serves a volume makes it.</summary>
    public static IVolumeType[] For(AgentContext agent) =>
    [
        new ObjectVolume(agent),
        new EmptyVolume(agent),
        new DirectoryVolume(agent),
        new HostPathVolume(),
        new LocalVolume(agent),
        new NfsVolume(agent),
        new CsiVolume(agent),
    ];
}
