namespace Keelson.NodeAgent.Runtime;

/// <summary>What one way to run containers can do: CRI's RuntimeHandler.</summary>
/// <param name="Name">As a RuntimeClass names it; empty for the default.</param>
public sealed record HandlerSupport(string Name)
{
    public bool HasRecursiveReadOnlyMounts { get; init; }

    public bool HasUserNamespaces { get; init; }
}
