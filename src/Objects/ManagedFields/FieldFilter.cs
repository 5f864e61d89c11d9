namespace Keelson.Objects.ManagedFields;

/// <summary>
/// The fields that a write can own. That excludes those that the server resets, such as the status in a write of the
/// whole object, and those that identify the object.
/// </summary>
internal sealed class FieldFilter
{
    /// <summary>apimachinery, util/managedfields/internal/stripmeta.go.</summary>
    private static readonly FieldSet Identity = FieldSet.OfPaths(
        "apiVersion", "kind", "metadata", "metadata.name", "metadata.namespace", "metadata.creationTimestamp",
        "metadata.selfLink", "metadata.uid", "metadata.generation", "metadata.managedFields",
        "metadata.resourceVersion");

    private readonly FieldSet _paths;

    private FieldFilter(FieldSet paths)
    {
        _paths = paths;
    }

    /// <summary>All but these paths and what lies below them.</summary>
    public static FieldFilter Without(params IEnumerable<string> paths) => new(FieldSet.OfPaths(paths));

    public FieldSet Apply(FieldSet set) => set.ExceptBelow(_paths).Except(Identity);
}
