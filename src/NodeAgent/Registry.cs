using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent;

/// <summary>How a node reaches an image registry, or a mirror of one.</summary>
/// <param name="Host">As in the names of images, with the port if it has one.</param>
public sealed record Registry(string Host)
{
    /// <summary>Tried in this order, before the registry itself.</summary>
    public IReadOnlyList<Uri> Mirrors { get; init; } = [];

    /// <summary>A PEM file with further CAs for this host; empty for none.</summary>
    public string CAFile { get; init; } = "";

    /// <summary>Sent to this host only.</summary>
    public RegistryLogin? Login { get; init; }
}
