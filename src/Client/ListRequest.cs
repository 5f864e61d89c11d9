using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Client;

/// <summary>A request for a list, or for a watch of it.</summary>
/// <param name="Kind">The kind in the path.</param>
public sealed record ListRequest(KindDescription Kind)
{
    /// <summary>Empty for all namespaces and for cluster-scoped objects.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>Overrides the path of the kind's objects: "/apis", for example.</summary>
    public string Path { get; init; } = "";

    /// <summary>Selectors, version, size of a page.</summary>
    public ListOptions Options { get; init; } = new();

    /// <summary>What the connection may save while it decodes.</summary>
    internal CacheDecoding Decoding { get; init; }
}
