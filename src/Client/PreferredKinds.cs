using Keelson.Objects.ApidiscoveryV2;
using Keelson.Objects.MetaV1;

namespace Keelson.Client;

/// <summary>Reads what a server has from its discovery documents.</summary>
internal static class PreferredKinds
{
    /// <summary>
    /// The kinds of a group, each in the first version that has it: all versions of a kind are the same objects.
    /// </summary>
    public static IEnumerable<KindDescription> Of(APIGroupDiscovery group) => (group.Versions ?? [])
        .SelectMany(version => (version.Resources ?? [])
            // Adapters of custom metrics have resources without objects, only as the parents of subresources.
            .Where(static resource => resource.ResponseKind is { Kind.Length: > 0 })
            .Select(resource => Describe(resource, group.Metadata.Name, version.Version)))
        .DistinctBy(static kind => kind.Plural);

    private static KindDescription Describe(APIResourceDiscovery resource, string group, string version)
    {
        GroupVersionKind kind = resource.ResponseKind!;
        return PartialObjectMetadata.Describe(
            new GroupVersionKind { Group = group, Version = version, Kind = kind.Kind },
            resource.Resource,
            resource.Scope == "Namespaced",
            resource.Verbs ?? []);
    }
}
