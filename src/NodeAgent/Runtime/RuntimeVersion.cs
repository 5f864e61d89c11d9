namespace Keelson.NodeAgent.Runtime;

/// <summary>"containerd", "1.6.20".</summary>
public sealed record RuntimeVersion(string Name, string Version)
{
    /// <summary>The version as in the node's info.</summary>
    public override string ToString() => $"{Name}://{Version}";
}
