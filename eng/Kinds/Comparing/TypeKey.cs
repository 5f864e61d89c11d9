namespace Keelson.Kinds.Comparing;

/// <summary>
/// Identifies a type in both sources: "rbac", "v1", "Role". Upstream's definitions only have the first word of a group.
/// </summary>
internal readonly record struct TypeKey(string Group, string Version, string Name)
{
    /// <summary>False for types that belong to no group version.</summary>
    public bool IsVersioned => Version is ['v', >= '0' and <= '9', ..];

    public string ApiVersion => $"{Group}/{Version}";

    public static TypeKey Of(DescribedType type) =>
        new(type.GroupVersion.Group.Split('.')[0], type.GroupVersion.Version, type.Name);

    /// <param name="definition">"io.k8s.api.rbac.v1.Role".</param>
    public static TypeKey Parse(string definition) => definition.Split('.') is [.., var group, var version, var name]
        ? new TypeKey(group, version, name)
        : new TypeKey("", "", definition);
}
