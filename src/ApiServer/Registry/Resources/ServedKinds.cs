namespace Keelson.ApiServer.Registry.Resources;

/// <summary>A set of kinds, found by the names in their paths. Immutable.</summary>
internal sealed class ServedKinds
{
    private readonly Dictionary<(string Group, string Version, string Plural), ServedKind> _byPath;

    public ServedKinds(IEnumerable<ServedKind> kinds)
    {
        _byPath = kinds.ToDictionary(kind =>
            (kind.Description.Group, kind.Description.Version, kind.Description.Plural));
    }

    public IEnumerable<ServedKind> All => _byPath.Values;

    /// <summary>The kinds that a version of Kubernetes has.</summary>
    public IEnumerable<ServedKind> Of(KubernetesVersion version) =>
        All.Where(kind => kind.Description.Since <= version);

    /// <summary>The same set with one more kind, which replaces one with the same path.</summary>
    public ServedKinds With(ServedKind kind) => new(Without(kind.Description).All.Append(kind));

    public ServedKinds Without(KindDescription kind) => new(_byPath.Values.Where(other =>
        (other.Description.Group, other.Description.Version, other.Description.Plural)
        != (kind.Group, kind.Version, kind.Plural)));

    public ServedKind? Find(string group, string version, string plural) =>
        _byPath.GetValueOrDefault((group, version, plural));

    /// <exception cref="KeyNotFoundException">The kind is not in the set.</exception>
    public ServedKind Find(KindDescription kind) => _byPath[(kind.Group, kind.Version, kind.Plural)];
}
