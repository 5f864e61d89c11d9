using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects.ApidiscoveryV2;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Extensions.Aggregation;

/// <summary>
/// What an aggregated server says of one version, in the form of aggregated discovery (apiserver,
/// pkg/endpoints/installer.go: ConvertGroupVersionIntoToDiscovery).
/// </summary>
internal static class RemoteResources
{
    /// <param name="spec">Names the version.</param>
    /// <param name="list">Null if the server is not available.</param>
    public static ServedGroupVersion Of(APIServiceSpec spec, APIResourceList? list)
    {
        List<APIResource> all = list?.Resources ?? [];
        return new ServedGroupVersion(spec.Group, spec.Version, [])
        {
            GroupPriority = spec.GroupPriorityMinimum,
            Priority = spec.VersionPriority,
            Remote = new APIVersionDiscovery
            {
                Version = spec.Version,
                Freshness = list is null ? "Stale" : "Current",
                Resources = [.. all.GroupBy(static resource => resource.Name.Split('/')[0])
                    .Select(group => Describe(group, spec))],
            },
        };
    }

    /// <summary>Adapters of custom metrics list subresources without their resource.</summary>
    private static APIResourceDiscovery Describe(IGrouping<string, APIResource> parts, APIServiceSpec spec)
    {
        APIResource? own = parts.FirstOrDefault(resource => resource.Name == parts.Key);
        return new APIResourceDiscovery
        {
            Resource = parts.Key,
            ResponseKind = own is null ? new GroupVersionKind() : KindOf(own, spec),
            Scope = (own ?? parts.First()).Namespaced ? "Namespaced" : "Cluster",
            SingularResource = own?.SingularName ?? "",
            Verbs = own?.Verbs ?? [],
            ShortNames = own?.ShortNames,
            Categories = own?.Categories,
            Subresources =
            [
                .. parts.Where(resource => resource.Name != parts.Key).Select(resource => new APISubresourceDiscovery
                {
                    Subresource = resource.Name[(parts.Key.Length + 1)..],
                    ResponseKind = KindOf(resource, spec),
                    Verbs = resource.Verbs ?? [],
                }),
            ],
        };
    }

    private static GroupVersionKind KindOf(APIResource resource, APIServiceSpec spec) => new()
    {
        Group = resource.Group.Length > 0 ? resource.Group : spec.Group,
        Version = resource.Version.Length > 0 ? resource.Version : spec.Version,
        Kind = resource.Kind,
    };
}
