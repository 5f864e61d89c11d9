namespace Keelson.ApiServer.Requests;

/// <summary>
/// What a request asks for, parsed once from its method and path. Authorization decides on this value and handlers use
/// nothing else, so they cannot disagree (apiserver, pkg/endpoints/request/requestinfo.go).
/// </summary>
internal sealed record RequestInfo
{
    public required string Path { get; init; }

    /// <summary>"get", "list", "watch", "create", "update", "patch", "delete" or "deletecollection".</summary>
    public required string Verb { get; init; }

    /// <summary>False for documents about the server, such as discovery.</summary>
    public bool IsResource { get; init; }

    /// <summary>Empty for the core group.</summary>
    public string Group { get; init; } = "";

    public string Version { get; init; } = "";

    /// <summary>The path names a collection, not an object.</summary>
    public bool IsCollection { get; init; }

    /// <summary>The path has the deprecated form /api/v1/watch/pods.</summary>
    public bool IsOldWatch { get; init; }

    /// <summary>
    /// Empty for all namespaces and for cluster-scoped objects. For authorization, a Namespace object counts as being
    /// in itself.
    /// </summary>
    public string Namespace { get; init; } = "";

    public string Resource { get; init; } = "";

    public string Subresource { get; init; } = "";

    /// <summary>
    /// The only object that the request can concern; else empty. A field selector can name it as well as the path.
    /// </summary>
    public string Name { get; init; } = "";

    /// <summary>From the query of a list or watch, not checked.</summary>
    public string FieldSelector { get; init; } = "";

    /// <summary>
    /// The namespace of the objects; empty for all namespaces and for cluster-scoped objects, namespaces among them.
    /// </summary>
    public string ObjectNamespace => IsForNamespaces ? "" : Namespace;

    private bool IsForNamespaces => Group.Length == 0 && Resource == "namespaces";

    /// <summary>
    /// Whether the kind has objects at this path: namespaced ones below a namespace, cluster-scoped ones not. A
    /// kind that can only be created has no other path than the one for that.
    /// </summary>
    public bool IsPathOf(KindDescription kind) =>
        IsForNamespaces ? Namespace == (IsCollection ? "" : Name)
        : kind.Verbs is ["create"] ? IsCollection && kind.IsNamespaced == Namespace.Length > 0
        : kind.IsNamespaced ? IsCollection || Namespace.Length > 0
        : Namespace.Length == 0;

    /// <summary>
    /// Whether the verb applies to the kind at this path. Objects can be read in all namespaces at once, but are
    /// written in one.
    /// </summary>
    public bool IsVerbOf(KindDescription kind) => Verb switch
    {
        not "watch" when IsOldWatch => false,
        _ when Subresource.Length > 0 => Verb != "watch",
        "list" => IsCollection,
        "create" or "deletecollection" => IsCollection && kind.IsNamespaced == Namespace.Length > 0,
        "watch" => true,
        _ => !IsCollection,
    };
}
