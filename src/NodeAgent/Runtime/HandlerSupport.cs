namespace Keelson.NodeAgent.Runtime;

/// <summary>The features of a runtime handler: CRI's RuntimeHandler.</summary>
/// <param name="Name">As a RuntimeClass names it; empty for the default.</param>
public sealed record HandlerSupport(string Name)
{
    public bool HasRecursiveReadOnlyMounts { get; init; }

    public bool HasUserNamespaces { get; init; }
}
