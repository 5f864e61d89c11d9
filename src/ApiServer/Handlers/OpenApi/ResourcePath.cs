using Keelson.ApiServer.Handlers.Discovery;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>A path for objects of a kind.</summary>
/// <param name="Text">With placeholders: "/api/v1/nodes/{name}".</param>
/// <param name="Owner">The kind of the objects.</param>
/// <param name="Verbs">The supported verbs, in Kubernetes' words.</param>
internal sealed record ResourcePath(string Text, KindDescription Owner, IReadOnlyList<string> Verbs)
{
    private static readonly string[] CollectionVerbs = ["create", "deletecollection", "list"];
    private static readonly string[] ObjectVerbs = ["delete", "get", "patch", "update"];

    /// <summary>Set for a subresource.</summary>
    public ServedSubresource? Subresource { get; init; }

    /// <inheritdoc cref="ServedResource.ReturnsDeleted"/>
    public bool ReturnsDeleted { get; init; }

    /// <summary>The kind of requests and responses: that of the subresource, or the owner.</summary>
    public KindDescription Subject => Subresource?.Kind ?? Owner;

    /// <summary>The path connects to a container or service.</summary>
    public bool IsConnection => Subresource is not null && SubresourceTable.IsConnection(Subresource.Name);

    /// <summary>A path across all namespaces.</summary>
    public bool IsForAllNamespaces => Owner.IsNamespaced && !Has("{namespace}");

    public bool Has(string part) => Text.Contains(part, StringComparison.Ordinal);

    /// <summary>All paths of a resource.</summary>
    public static IEnumerable<ResourcePath> Of(ServedGroupVersion version, ServedResource resource)
    {
        KindDescription kind = resource.Kind;
        string everywhere = $"/{version.Path}/{kind.Plural}";
        string collection =
            kind.IsNamespaced ? $"/{version.Path}/namespaces/{{namespace}}/{kind.Plural}" : everywhere;
        string single = $"{collection}/{{name}}";
        IEnumerable<ResourcePath> own =
        [
            new(everywhere, kind, kind.IsNamespaced ? [.. resource.Verbs.Intersect(["list"])] : []),
            new(collection, kind, [.. resource.Verbs.Intersect(CollectionVerbs)]),
            new(single, kind, [.. resource.Verbs.Intersect(ObjectVerbs)]) { ReturnsDeleted = resource.ReturnsDeleted },
        ];
        own = own.Where(path => path.Verbs.Count > 0);
        bool hasWatchPaths = kind.Custom is null && resource.Verbs.Contains("watch");
        ResourcePath Watch(ResourcePath path) => new(
            path.Text.Insert(version.Path.Length + 1, "/watch"), kind, [path.Text == single ? "watch" : "watchlist"]);
        return own.Concat(hasWatchPaths ? own.Select(Watch) : [])
            .Concat(resource.Subresources.SelectMany(subresource => Under(single, kind, subresource)));
    }

    private static IEnumerable<ResourcePath> Under(string single, KindDescription kind, ServedSubresource subresource)
    {
        var path =
            new ResourcePath($"{single}/{subresource.Name}", kind, subresource.Verbs) { Subresource = subresource };
        if (subresource.Name != "proxy")
        {
            return [path];
        }

        path = path with { Verbs = [.. path.Verbs, "head", "options"] };
        return [path, path with { Text = $"{path.Text}/{{path}}" }];
    }
}
