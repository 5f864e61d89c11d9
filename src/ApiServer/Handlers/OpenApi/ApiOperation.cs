using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// An operation at a path (apiserver, pkg/endpoints/installer.go). Those of custom kinds are described differently
/// (apiextensions-apiserver, pkg/controller/openapi/builder).
/// </summary>
/// <param name="Verb">In Kubernetes' words: "update".</param>
internal sealed record ApiOperation(ResourcePath Path, string Verb)
{
    /// <summary>Query parameters of lists and watches that deletecollection of built-in kinds lacks.</summary>
    private static readonly string[] WatchParameters = ["watch", "allowWatchBookmarks"];

    public bool IsCustom => Path.Owner.Custom is not null;

    /// <summary>The HTTP method in lower case.</summary>
    public string Method => Verb switch
    {
        "create" => "post",
        "update" => "put",
        "patch" or "head" or "options" => Verb,
        "delete" or "deletecollection" => "delete",
        _ => "get",
    };

    /// <summary>The value of x-kubernetes-action: "put", for example.</summary>
    public string Action => Path.IsConnection ? "connect" : IsListOrWatch || Verb == "deletecollection" ? Verb : Method;

    public bool IsListOrWatch => Verb is "list" or "watch" or "watchlist";

    public bool IsLog => Path.Subresource?.Name == "log";

    public IReadOnlyList<int> SuccessCodes => Path.IsConnection ? [200] : Verb switch
    {
        "create" => [200, 201, 202],
        "patch" when IsCustom => [200],
        "update" or "patch" => [200, 201],
        "delete" => [200, 202],
        _ => [200],
    };

    /// <summary>The query parameters. Upstream omits Go structs, though it accepts sinceTime.</summary>
    public IEnumerable<FieldRow> Parameters =>
        Options.Where(option => option.Type is not (FieldType.Object or FieldType.Time));

    /// <summary>Null if the request has no body.</summary>
    public Definition? Body => Path.IsConnection ? null : Verb switch
    {
        "create" or "update" => Definition.Of(Path.Subject),
        "patch" => new Definition.Plain(DefinitionNames.Patch),
        "deletecollection" when IsCustom => null,
        "delete" or "deletecollection" => Definition.Of(DeleteOptions.Table),
        _ => null,
    };

    public Definition Result => Path.IsConnection || IsLog ? Definition.Text : Verb switch
    {
        "watch" or "watchlist" => Definition.Of(WatchEvent.Table),
        "list" => new Definition.ListOf(Path.Owner),
        // Upstream promises a Status for namespaces, and generated clients have that signature.
        "delete" when Path.ReturnsDeleted && Path.Owner != Namespace.Definition => Definition.Of(Path.Subject),
        "delete" or "deletecollection" => Definition.Of(Status.Table),
        _ => Definition.Of(Path.Subject),
    };

    private IEnumerable<FieldRow> Options => Path.IsConnection ? Path.Subject.Table.Fields
        : IsLog ? PodLogOptions.Table.Fields
        : Verb switch
        {
            _ when IsListOrWatch => ListOptions.Table.Fields,
            "get" when IsCustom => ListOptions.Table.Fields.Where(option => option.Name == "resourceVersion"),
            "deletecollection" when IsCustom => ListOptions.Table.Fields,
            "create" => CreateOptions.Table.Fields,
            "update" => UpdateOptions.Table.Fields,
            "patch" => PatchOptions.Table.Fields,
            "delete" => DeleteOptions.Table.Fields,
            "deletecollection" => DeleteOptions.Table.Fields.Concat(
                ListOptions.Table.Fields.Where(option => !WatchParameters.Contains(option.Name))),
            _ => [],
        };
}
