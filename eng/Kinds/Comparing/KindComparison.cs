namespace Keelson.Kinds.Comparing;

/// <summary>
/// Compares the described kinds with another version of Kubernetes' API: what it adds, removes and changes.
/// </summary>
internal sealed class KindComparison
{
    /// <summary>Enum values that Kubernetes defines but refuses.</summary>
    private static readonly HashSet<(string Field, string Value)> Refused =
        [("reclaimPolicy", "Recycle"), ("sideEffects", "Some"), ("sideEffects", "Unknown")];

    private readonly TypeCatalog _catalog;
    private readonly Dictionary<TypeKey, UpstreamType> _upstream;

    /// <summary>
    /// Versions for which the documents have all kinds. A group's document also has a few types of other groups, but
    /// never their list types.
    /// </summary>
    private readonly HashSet<string> _completeVersions;

    public KindComparison(TypeCatalog catalog, IEnumerable<UpstreamType> upstream)
    {
        _catalog = catalog;
        // Documents of different groups repeat shared types.
        _upstream = upstream.DistinctBy(static type => type.Key).ToDictionary(static type => type.Key);
        _completeVersions =
            [.. _upstream.Values.Where(static type => type.IsList).Select(static type => type.Key.ApiVersion)];
    }

    /// <summary>A heading for each file or group, followed by indented differences.</summary>
    public IEnumerable<string> Lines()
    {
        IEnumerable<string> changed = _catalog.Types.GroupBy(static type => type.Path)
            .SelectMany(file => Section(file.Key, file.SelectMany(Compare)));
        IEnumerable<string> added = Missing().GroupBy(static type => type.Key.ApiVersion)
            .SelectMany(static home => Section(home.Key, home.SelectMany(Add)));
        return changed.Concat(added).Concat(Section("versions that are not described", UnknownVersions()));
    }

    private static IEnumerable<string> Section(string heading, IEnumerable<string> lines)
    {
        string[] found = [.. lines];
        return found.Length == 0 ? [] : [heading, .. found.Select(static line => $"  {line}")];
    }

    private IEnumerable<string> Compare(DescribedType type)
    {
        var key = TypeKey.Of(type);
        if (!_upstream.TryGetValue(key, out UpstreamType? upstream))
        {
            // Only kinds are reported; other removed types show up through the fields that used them.
            return type.Resource is not null && _completeVersions.Contains(key.ApiVersion)
                ? [$"- kind {type.Name}"]
                : [];
        }

        Dictionary<string, FieldForm> ours = DescribedFields.Of(_catalog, type);
        IEnumerable<string> added = upstream.Fields.Where(field => !ours.ContainsKey(field.Key))
            .Select(field => $"+ {type.Name}.{field.Key} {field.Value}");
        IEnumerable<string> removed = ours.Keys.Except(upstream.Fields.Keys)
            .Select(name => $"- {type.Name}.{name}");
        IEnumerable<string> changed = ours.Where(field => upstream.Fields.ContainsKey(field.Key))
            .SelectMany(field => Compare(field.Value, upstream.Fields[field.Key])
                .Concat(CompareAllowed(field.Key, field.Value.Allowed, upstream.Fields[field.Key].Allowed))
                .Select(change => $"~ {type.Name}.{field.Key} {change}"));
        return added.Concat(removed).Concat(changed);
    }

    private static IEnumerable<string> Compare(FieldForm ours, FieldForm theirs)
    {
        if (ours.Type != theirs.Type)
        {
            yield return $"{ours.Type} is {theirs.Type}";
        }

        if (ours.IsRequired != theirs.IsRequired)
        {
            yield return theirs.IsRequired ? "is required" : "is optional";
        }

        if (ours.Merging != theirs.Merging)
        {
            yield return $"merging \"{ours.Merging}\" is \"{theirs.Merging}\"";
        }

        // OpenAPI 2 has no defaults.
        if (theirs.Default is not null && theirs.Default != ours.Default)
        {
            yield return $"default({ours.Default}) is default({theirs.Default})";
        }
    }

    /// <summary>Descriptions list no values if a rule checks them; then there is nothing to compare.</summary>
    private static IEnumerable<string> CompareAllowed(
        string field, IReadOnlyList<string> ours, IReadOnlyList<string> theirs)
    {
        if (ours.Count == 0 || theirs.Count == 0)
        {
            return [];
        }

        IEnumerable<string> added = theirs.Except(ours).Where(value => !Refused.Contains((field, value)));
        IEnumerable<string> removed = ours.Except(theirs).Where(static value => value.Length > 0);
        return added.Select(static value => $"also allows {value}")
            .Concat(removed.Select(static value => $"does not allow {value}"));
    }

    /// <summary>
    /// New types of the described versions. List types are omitted, since they follow from their kinds.
    /// </summary>
    private IEnumerable<UpstreamType> Missing()
    {
        HashSet<TypeKey> described = [.. _catalog.Types.Select(TypeKey.Of)];
        HashSet<string> homes = [.. described.Select(static key => key.ApiVersion)];
        return _upstream.Values.Where(type =>
            homes.Contains(type.Key.ApiVersion) && !described.Contains(type.Key) && !type.IsList);
    }

    private static IEnumerable<string> Add(UpstreamType type) =>
        [
            $"+ {(type.IsKind ? "kind" : "type")} {type.Key.Name}",
            .. type.Fields.Select(static field => $"    {field.Key} {field.Value}"),
        ];

    private IEnumerable<string> UnknownVersions() =>
        _upstream.Keys.Select(static key => key.ApiVersion)
            .Except(_catalog.Types.Select(static type => TypeKey.Of(type).ApiVersion))
            .Order(StringComparer.Ordinal);
}
