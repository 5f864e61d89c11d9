namespace Keelson.Kinds.Model;

/// <summary>
/// All described types. An unqualified name refers to the same group, then to meta/v1, then to core/v1.
/// </summary>
internal sealed class TypeCatalog
{
    private readonly Dictionary<(GroupVersion, string), DescribedType> _byName = [];
    private readonly Dictionary<DescribedType, IReadOnlyCollection<DescribedType>> _reachable = [];

    public TypeCatalog(IReadOnlyList<DescribedType> types)
    {
        Types = types;
        foreach (DescribedType type in types)
        {
            if (!_byName.TryAdd((type.GroupVersion, type.Name), type))
            {
                throw new DescriptionException(
                    type.Path, type.Line, $"{type.Name} is described twice in {type.GroupVersion}");
            }
        }
    }

    public IReadOnlyList<DescribedType> Types { get; }

    /// <exception cref="DescriptionException">The type is not described.</exception>
    public DescribedType Find(DescribedType user, DescribedField field) =>
        Find(user, field.Type) ?? throw new DescriptionException(
            user.Path,
            field.Line,
            $"no type \"{field.Type}\": expected a scalar ({string.Join(' ', Scalar.Names)}) or a described type");

    /// <returns>Null if the type is not described.</returns>
    public DescribedType? Find(DescribedType user, string name)
    {
        int dot = name.LastIndexOf('.');
        return dot >= 0 && GroupVersion.TryParse(name[..dot]) is { } named
            ? Find(named, name[(dot + 1)..])
            : Find(user.GroupVersion, name) ?? Find(GroupVersion.Meta, name) ?? Find(GroupVersion.Core, name);
    }

    /// <summary>The type and all types that it contains, directly or indirectly.</summary>
    public IReadOnlyCollection<DescribedType> Reachable(DescribedType type)
    {
        if (!_reachable.TryGetValue(type, out IReadOnlyCollection<DescribedType>? found))
        {
            HashSet<DescribedType> seen = [];
            Visit(type, seen);
            found = seen;
            _reachable.Add(type, found);
        }

        return found;
    }

    /// <summary>The type or a nested one has defaults.</summary>
    public bool HasDefaults(DescribedType type) => Reachable(type).Any(each => each.HasOwnDefaults);

    /// <summary>The type or a nested one has something that older versions drop.</summary>
    public bool HasNewerFields(DescribedType type) => Reachable(type).Any(
        static each => each.OlderByHand is not null || each.Fields.Exists(static field => field.IsNewer));

    /// <summary>The type or a nested one has limits.</summary>
    public bool HasChecks(DescribedType type) => Reachable(type).Any(each => each.HasOwnChecks);

    private void Visit(DescribedType type, HashSet<DescribedType> seen)
    {
        if (!seen.Add(type))
        {
            return;
        }

        foreach (DescribedField field in type.Fields.Where(field => Scalar.Find(field.Type) is null))
        {
            Visit(Find(type, field), seen);
        }
    }

    private DescribedType? Find(GroupVersion groupVersion, string name) =>
        _byName.GetValueOrDefault((groupVersion, name));
}
