namespace Keelson.ApiServer.Registry.Resources;

/// <summary>What a client's request is about, as its path says.</summary>
/// <param name="Kind">In the group and version of the path.</param>
/// <param name="Subresource">"scale" too; empty for the whole object.</param>
internal sealed record RequestedPath(ServedKind Kind, string Subresource)
{
    /// <summary>The write is one of those that delete a collection.</summary>
    public bool IsCollection { get; init; }
}
