namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// ApiOperation ids, from which client generators derive function names (apiserver, pkg/endpoints/openapi).
/// </summary>
internal static class OperationIds
{
    /// <summary>"replaceAppsV1NamespacedDeploymentScale", for example.</summary>
    public static string Of(ApiOperation operation)
    {
        ResourcePath path = operation.Path;
        KindDescription kind = path.Owner;
        string groupVersion = GroupOf(kind) + Capitalize(kind.Version);
        string target = $"{(kind.IsNamespaced && !path.IsForAllNamespaces ? "Namespaced" : "")}{kind.Name}"
            + Capitalize(path.Subresource?.Name ?? "");
        if (path.IsConnection)
        {
            string suffix = path.Has("{path}") ? "WithPath" : "";
            return $"connect{groupVersion}{Capitalize(operation.Method)}{target}{suffix}";
        }

        return operation.Verb switch
        {
            "list" when path.IsForAllNamespaces => $"list{groupVersion}{target}ForAllNamespaces",
            "watchlist" => $"watch{groupVersion}{target}List{(path.IsForAllNamespaces ? "ForAllNamespaces" : "")}",
            "get" => $"read{groupVersion}{target}",
            "update" => $"replace{groupVersion}{target}",
            "deletecollection" => $"delete{groupVersion}Collection{target}",
            string verb => $"{verb}{groupVersion}{target}",
        };
    }

    /// <summary>The tag of a group version: "rbacAuthorization_v1".</summary>
    public static string TagOf(KindDescription kind)
    {
        string[] words = GroupWords(kind);
        return $"{words[0]}{string.Concat(words[1..].Select(Capitalize))}_{kind.Version}";
    }

    /// <summary>"RbacAuthorization", for example.</summary>
    public static string GroupOf(KindDescription kind) => string.Concat(GroupWords(kind).Select(Capitalize));

    public static string Capitalize(string word) =>
        word.Length == 0 ? "" : char.ToUpperInvariant(word[0]) + word[1..];

    private static string[] GroupWords(KindDescription kind) => kind.Group.Length == 0
        ? ["core"]
        : kind.Group.Replace(".k8s.io", "", StringComparison.Ordinal).Split('.', '-');
}
