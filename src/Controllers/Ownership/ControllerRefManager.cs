using Keelson.Controllers.Plans;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.Ownership;

/// <summary>
/// The objects that belong to an owner: those that refer to it and match its selector. It adopts matching objects that
/// nobody controls, and releases its own that no longer match (kubernetes, pkg/controller/controller_ref_manager.go).
/// </summary>
/// <param name="Kept">The objects that the owner keeps or adopts.</param>
/// <param name="Writes">That adopt and release.</param>
internal sealed record ControllerRefManager<T>(IReadOnlyList<T> Kept, IReadOnlyList<Write> Writes)
    where T : KubernetesObject
{
    /// <param name="owner">Whose objects are wanted.</param>
    /// <param name="selector">All requirements must hold.</param>
    /// <param name="candidates">At least the owner's objects, and those without a controller.</param>
    /// <param name="finalizer">Adopted objects get it, and released ones lose it; null for none.</param>
    public static ControllerRefManager<T> Of(
        KubernetesObject owner,
        IReadOnlyList<LabelRequirement> selector,
        IEnumerable<T> candidates,
        string? finalizer = null)
    {
        bool isDeleting = owner.Metadata.DeletionTimestamp is not null;
        List<T> kept = [];
        List<Write> adoptions = [];
        List<Write> releases = [];
        foreach (T value in candidates)
        {
            bool matches = selector.All(requirement => requirement.Matches(value.Metadata.Labels));
            OwnerReference? controller = OwnerReferences.ControllerOf(value);
            if (controller is null && matches && !isDeleting && value.Metadata.DeletionTimestamp is null)
            {
                adoptions.Add(Adopt(owner, value, finalizer));
                kept.Add(With(finalizer, value));
            }
            else if (controller?.Uid == owner.Metadata.Uid && matches)
            {
                kept.Add(value);
            }
            else if (controller?.Uid == owner.Metadata.Uid && !isDeleting)
            {
                releases.Add(Release(owner, value, finalizer));
            }
        }

        // An owner that was deleted with orphaning must not re-adopt its dependents because of a stale cache: the
        // garbage collector would delete them.
        return new ControllerRefManager<T>(
            kept, adoptions.Count == 0 ? releases : [.. releases, new Write.Confirm(owner), .. adoptions]);
    }

    private static T With(string? finalizer, T value)
    {
        if (finalizer is null || value.Metadata.Finalizers?.Contains(finalizer) == true)
        {
            return value;
        }

        var copy = (T)value.Clone();
        (copy.Metadata.Finalizers ??= []).Add(finalizer);
        return copy;
    }

    // With the uid, the patch fails for another object of the same name.
    private static Write.Patch Adopt(KubernetesObject owner, T value, string? finalizer)
    {
        string finalizers = finalizer is null ? "" : $"\"finalizers\":[\"{finalizer}\"],";
        return new Write.Patch(value, $$$"""
            {"metadata":{"uid":"{{{value.Metadata.Uid}}}",{{{finalizers}}}
            "ownerReferences":[{"apiVersion":"{{{owner.Kind.ApiVersion}}}",
            "kind":"{{{owner.Kind.Name}}}","name":"{{{owner.Metadata.Name}}}","uid":"{{{owner.Metadata.Uid}}}",
            "controller":true,"blockOwnerDeletion":true}]}}
            """);
    }

    private static Write.Patch Release(KubernetesObject owner, T value, string? finalizer)
    {
        string finalizers = finalizer is null ? "" : $"\"$deleteFromPrimitiveList/finalizers\":[\"{finalizer}\"],";
        return new Write.Patch(value, $$$"""
            {"metadata":{"uid":"{{{value.Metadata.Uid}}}",{{{finalizers}}}
            "ownerReferences":[{"$patch":"delete","uid":"{{{owner.Metadata.Uid}}}"}]}}
            """);
    }
}
