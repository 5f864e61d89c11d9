using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// A path at which the server describes itself. Generated clients have a function for each (apiserver,
/// pkg/endpoints/discovery; pkg/server/routes/version.go).
/// </summary>
/// <param name="Path">Without slashes at its ends: "apis/apps".</param>
/// <param name="Types">The media types of the response.</param>
internal sealed record DiscoveryPath(string Path, string OperationId, string Tag, Definition Result, string[] Types)
{
    private static readonly string[] AllTypes = [.. Negotiation.Types];

    /// <summary>The list of a version's resources. Upstream describes none for custom kinds.</summary>
    public static IEnumerable<DiscoveryPath> In(IEnumerable<ServedGroupVersion> versions) =>
        from kind in BuiltIn(versions)
        select new DiscoveryPath(
            kind.Group.Length == 0 ? $"api/{kind.Version}" : $"apis/{kind.ApiVersion}",
            $"get{OperationIds.GroupOf(kind)}{OperationIds.Capitalize(kind.Version)}APIResources",
            OperationIds.TagOf(kind),
            Definition.Of(APIResourceList.Table),
            AllTypes);

    /// <summary>The paths that belong to no version. In OpenAPI 3, each has a document of its own.</summary>
    public static IEnumerable<DiscoveryPath> Above(IEnumerable<ServedGroupVersion> versions) =>
    [
        new("api", "getCoreAPIVersions", "core", Definition.Of(APIVersions.Table), AllTypes),
        new("apis", "getAPIVersions", "apis", Definition.Of(APIGroupList.Table), AllTypes),
        new("version", "getCodeVersion", "version", new Definition.Plain(DefinitionNames.Version), [MediaRange.Json]),
        new(".well-known/openid-configuration", "getServiceAccountIssuerOpenIDConfiguration", "WellKnown",
            Definition.Text, [MediaRange.Json]),
        new("openid/v1/jwks", "getServiceAccountIssuerOpenIDKeyset", "openid",
            Definition.Text, ["application/jwk-set+json"]),
        .. BuiltIn(versions).Where(static kind => kind.Group.Length > 0).DistinctBy(static kind => kind.Group)
            .Select(OfGroup),
    ];

    private static DiscoveryPath OfGroup(KindDescription kind) => new(
        $"apis/{kind.Group}",
        $"get{OperationIds.GroupOf(kind)}APIGroup",
        OperationIds.TagOf(kind).Split('_')[0],
        Definition.Of(APIGroup.Table),
        AllTypes);

    /// <summary>One kind of each version that has built-in ones.</summary>
    private static IEnumerable<KindDescription> BuiltIn(IEnumerable<ServedGroupVersion> versions) =>
        versions.SelectMany(static version => version.Resources.Select(static resource => resource.Kind)
            .Where(static kind => kind.Custom is null).Take(1));
}
