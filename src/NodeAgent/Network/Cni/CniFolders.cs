namespace Keelson.NodeAgent.Network.Cni;

/// <summary>Where a container runtime looks for network plugins.</summary>
/// <param name="Configuration">The folder of configuration files, of which the runtime uses the first by name.</param>
/// <param name="Programs">The plugins that those files name.</param>
public sealed record CniFolders(string Configuration, string Programs)
{
    /// <summary>The default folders of containerd and CRI-O.</summary>
    public static CniFolders Default { get; } = new("/etc/cni/net.d", "/opt/cni/bin");
}
