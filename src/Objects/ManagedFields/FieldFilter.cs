namespace Keelson.Objects.ManagedFields;

/// <summary>
/// The fields that a write can own. That excludes those that the server resets, such as the status in a write of the
/// whole object, and those that identify the object.
/// </summary>
internal sealed class FieldFilter
{
    /// <summary>apimachinery, util/managedfields/internal/stripmeta.go, and the times of a deletion.</summary>
    private static readonly FieldSet Identity = FieldSet.OfPaths(
        "apiVersion", "kind", "metadata", "metadata.name", "metadata.namespace", "metadata.creationTimestamp",
        "metadata.selfLink", "metadata.uid", "metadata.generation", "metadata.managedFields",
        "metadata.resourceVersion", "metadata.deletionTimestamp", "metadata.deletionGracePeriodSeconds");

    private static readonly string AnyItem = PathSteps.OfField("*");

    private readonly FieldSet _paths;
    private readonly bool _keeps;

    private FieldFilter(FieldSet paths, bool keeps)
    {
        _paths = paths;
        _keeps = keeps;
    }

    /// <summary>All but these paths and what lies below them.</summary>
    public static FieldFilter Without(params IEnumerable<string> paths) => new(FieldSet.OfPaths(paths), keeps: false);

    /// <summary>These paths, and what lies above and below them; "*" is every item of a list.</summary>
    public static FieldFilter Only(params IEnumerable<string> paths) => new(FieldSet.OfPaths(paths), keeps: true);

    public FieldSet Apply(FieldSet set) => (_keeps ? Keep(set, _paths) : set.ExceptBelow(_paths)).Except(Identity);

    private static FieldSet Keep(FieldSet set, FieldSet paths) => paths.IsMember ? set
        : paths.IsEmpty ? FieldSet.Empty
        : set.Map(set.IsMember, paths, static (step, below, paths) => Keep(below, paths[step].Union(paths[AnyItem])));
}
