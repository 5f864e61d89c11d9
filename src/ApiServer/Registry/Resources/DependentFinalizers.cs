using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// Finalizers that tell the garbage collector what to do with the dependents of a deleted object. Without them the
/// object is removed at once and its dependents afterwards (apiserver, pkg/registry/generic/registry/store.go:
/// deletionFinalizersForGarbageCollection).
/// </summary>
internal static class DependentFinalizers
{
    private const string Orphan = "orphan";
    private const string Foreground = "foregroundDeletion";

    /// <summary>By propagation policy; "Background" needs none.</summary>
    private static readonly Dictionary<string, string> Finalizers =
        new() { ["Orphan"] = Orphan, ["Foreground"] = Foreground };

    public static void Apply(ObjectMeta metadata, DeleteOptions options, GarbageCollectionPolicy policy)
    {
        List<string> before = metadata.Finalizers ?? [];
        List<string> after = before.FindAll(static finalizer => finalizer is not (Orphan or Foreground));
        if (Choose(before, options, policy) is { } wanted)
        {
            after.Add(wanted);
        }

        // A different order alone is no change.
        if (!after.ToHashSet().SetEquals(before))
        {
            metadata.Finalizers = after;
        }
    }

    /// <summary>The request's policy comes first, then the object's finalizers, then the default of its kind.</summary>
    private static string? Choose(List<string> before, DeleteOptions options, GarbageCollectionPolicy policy) =>
        policy == GarbageCollectionPolicy.Unsupported ? null
        : options.OrphanDependents is { } stay ? (stay ? Orphan : null)
        : options.PropagationPolicy is { } chosen ? Finalizers.GetValueOrDefault(chosen)
        : before.Find(static finalizer => finalizer is Orphan or Foreground)
            ?? (policy == GarbageCollectionPolicy.OrphanDependents ? Orphan : null);
}
