namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>All served groups, in the order of discovery.</summary>
internal sealed class ServedGroups
{
    public ServedGroups(IEnumerable<ServedResource> resources)
        : this(VersionsOf(resources))
    {
    }

    private ServedGroups(IEnumerable<ServedGroupVersion> versions)
    {
        All =
        [
            .. versions.GroupBy(static version => version.Group)
                .OrderByDescending(static group => group.Max(static version => version.GroupPriority))
                .ThenBy(static group => group.Key, StringComparer.Ordinal)
                .Select(static group => new ServedGroup(group.Key,
                [
                    .. group.OrderByDescending(static version => version.Priority)
                        .ThenByDescending(static version => VersionOrder.Rank(version.Name))
                        .ThenBy(static version => version.Name, StringComparer.Ordinal),
                ])),
        ];
    }

    public IReadOnlyList<ServedGroup> All { get; }

    /// <summary>
    /// In the unaggregated list, groups of equal priority follow the names of their APIServices (kube-aggregator,
    /// pkg/apis/apiregistration/v1/helper: SortedByGroupAndVersion).
    /// </summary>
    public IEnumerable<ServedGroup> ByApiService =>
        All.SelectMany(static group => group.Versions, static (group, version) => (Group: group, Version: version))
            .OrderByDescending(static pair => pair.Version.GroupPriority)
            .ThenBy(static pair => $"{pair.Version.Name}.{pair.Group.Name}", StringComparer.Ordinal)
            .Select(static pair => pair.Group)
            .DistinctBy(static group => group.Name);

    public IEnumerable<ServedGroupVersion> Versions() => All.SelectMany(group => group.Versions);

    /// <summary>With more versions, each of which replaces one with the same path.</summary>
    public ServedGroups With(IEnumerable<ServedGroupVersion> others) =>
        new(others.Concat(Versions()).DistinctBy(static version => version.Path));

    private static IEnumerable<ServedGroupVersion> VersionsOf(IEnumerable<ServedResource> resources) => resources
        .Where(static resource => resource.Verbs.Count > 0)
        .GroupBy(static resource => (resource.Kind.Group, resource.Kind.Version))
        .Select(static version => new ServedGroupVersion(
            version.Key.Group,
            version.Key.Version,
            [.. version.OrderBy(static resource => resource.Kind.Plural, StringComparer.Ordinal)]));
}
