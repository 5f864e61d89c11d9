using Keelson.Controllers.Plans;

namespace Keelson.Controllers.GarbageCollection;

/// <summary>
/// Deletes objects whose owners are gone, and removes the finalizers of deleted owners once their dependents are
/// deleted or orphaned (kubernetes, pkg/controller/garbagecollector/garbagecollector.go).
/// </summary>
internal static class GarbagePlan
{
    public const string Orphan = "orphan";
    private const string Foreground = "foregroundDeletion";

    /// <summary>
    /// An owner that is missing from the caches is checked again after this time: it may be deleted before they ever
    /// see it.
    /// </summary>
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromSeconds(30);

    /// <param name="item">The object to check.</param>
    /// <param name="owners">The owners that the object refers to.</param>
    /// <param name="dependents">The objects that refer to it. They are looked for only if they matter.</param>
    public static Plan Of(
        KubernetesObject item, IReadOnlyList<OwnerState> owners, IEnumerable<KubernetesObject> dependents) =>
        item.Metadata.DeletionTimestamp is not null ? new Plan { Writes = [.. RunFinalizers(item, dependents)] }
        : owners.Count > 0 ? new Plan
        {
            Writes = [.. CheckOwners(item, owners, dependents)],
            RequeueAfter = owners.Any(static owner => owner.Presence is OwnerPresence.Missing or OwnerPresence.Unknown)
                ? RecheckDelay
                : null,
        }
        : Plan.Nothing;

    /// <summary>The object is being deleted, but will only go after its dependents.</summary>
    public static bool WaitsForDependents(KubernetesObject item) =>
        item.Metadata.DeletionTimestamp is not null && HasFinalizer(item, Foreground);

    /// <summary>The finalizers say what shall happen to the dependents of a deleted object.</summary>
    private static Write[] RunFinalizers(KubernetesObject item, IEnumerable<KubernetesObject> dependents)
    {
        if (HasFinalizer(item, Orphan))
        {
            Write[] disowning =
                [.. dependents.Select(dependent => GarbagePatches.Disown(dependent, [item.Metadata.Uid]).Apart())];
            // Keep the finalizer for now: caches may lack newer dependents, but have them once they show these writes.
            return disowning.Length > 0 ? disowning : [GarbagePatches.RemoveFinalizer(item, Orphan)];
        }

        // The dependents are deleted by plans of their own, because their owner waits for them.
        return HasFinalizer(item, Foreground) && !dependents.Any(dependent => Blocks(dependent, item))
            ? [GarbagePatches.RemoveFinalizer(item, Foreground)]
            : [];
    }

    private static IEnumerable<Write> CheckOwners(
        KubernetesObject item, IReadOnlyList<OwnerState> owners, IEnumerable<KubernetesObject> dependents)
    {
        OwnerState[] lost =
            [.. owners.Where(static owner => owner.Presence is not (OwnerPresence.Present or OwnerPresence.Unknown))];
        if (lost.Length == 0)
        {
            return [];
        }

        IEnumerable<Write> checks = lost.Where(static owner => owner.Presence == OwnerPresence.Missing)
            .Select(static owner => new Write.ConfirmAbsence(owner.Identity!));
        if (lost.Length < owners.Count)
        {
            return [.. checks, GarbagePatches.Disown(item, [.. lost.Select(static owner => owner.Reference.Uid)])];
        }

        bool isAwaited = lost.Any(static owner => owner.Presence == OwnerPresence.WaitsForDependents);
        KubernetesObject[] first = isAwaited ? [.. dependents] : [];
        // Objects that own each other would wait for each other for ever.
        Write[] unblocking = first.Any(WaitsForDependents) ? [GarbagePatches.Unblock(item)] : [];
        return [.. checks, .. unblocking, Delete(item, isForeground: first.Length > 0)];
    }

    /// <summary>
    /// The cache may not show yet that somebody has saved the object by changing its owners (the same folder,
    /// operations.go: deleteObject).
    /// </summary>
    private static Write.Delete Delete(KubernetesObject item, bool isForeground) => new(item)
    {
        Propagation = PolicyFor(item, isForeground),
        IsOfThisVersion = true,
        IsStillDue = current => OwnersOf(current).SequenceEqual(OwnersOf(item))
            && PolicyFor(current, isForeground) == PolicyFor(item, isForeground),
    };

    private static IEnumerable<string> OwnersOf(KubernetesObject item) =>
        (item.Metadata.OwnerReferences ?? []).Select(static owner => owner.Uid);

    /// <summary>The object's own finalizers decide, as if a user had deleted it.</summary>
    private static string PolicyFor(KubernetesObject item, bool isForeground) =>
        isForeground || HasFinalizer(item, Foreground) ? "Foreground"
        : HasFinalizer(item, Orphan) ? "Orphan"
        : "Background";

    private static bool HasFinalizer(KubernetesObject item, string name) =>
        item.Metadata.Finalizers?.Contains(name) == true;

    private static bool Blocks(KubernetesObject dependent, KubernetesObject owner) =>
        dependent.Metadata.OwnerReferences!.Exists(reference =>
            reference.Uid == owner.Metadata.Uid && reference.BlockOwnerDeletion == true);
}
