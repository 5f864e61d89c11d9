using Keelson.Client.Caches;
using Keelson.Client.Queues;
using Keelson.Controllers.Ownership;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Loop;

/// <summary>
/// Finds an owner's dependents in time independent of the total number of objects. A change to a dependent queues its
/// owner, or the owners that may adopt it.
/// </summary>
internal sealed class Children<TOwner, TChild>(
    ILister<TOwner> owners, SharedInformer<TChild> children, Workqueue<ObjectKey> queue) : IObjectHandler<TChild>
    where TOwner : KubernetesObject, IDescribedKind
    where TChild : KubernetesObject
{
    /// <summary>Null if nothing is adopted.</summary>
    public required (SelectorCache<TOwner> Owners, Func<TOwner, IEnumerable<TChild>> Selected)? Adoption { get; init; }

    /// <summary>The objects that this owner controls.</summary>
    public IEnumerable<TChild> Of(TOwner owner) => children.Lister.ByIndex(ControllerIndex.Name, owner.Metadata.Uid);

    public int CountOf(TOwner owner) => children.Indexer.Count(ControllerIndex.Name, owner.Metadata.Uid);

    /// <summary>The objects that this owner controls, and the orphans that it selects.</summary>
    public IEnumerable<TChild> WithOrphans(TOwner owner)
    {
        IEnumerable<TChild> own = Of(owner);
        return Adoption is { Selected: var selected }
            && children.Indexer.Count(ControllerIndex.Name, ControllerIndex.OrphansIn(owner.Metadata.Namespace)) > 0
                ? own.Concat(selected(owner).Where(static child => OwnerReferences.ControllerOf(child) is null))
                : own;
    }

    /// <summary>Null if the object belongs to nobody, or to another kind of owner, or to one that is gone.</summary>
    public TOwner? OwnerOf(TChild child) =>
        OwnerReferences.ControllerOf(child) is { } reference && IsOwnerKind(reference)
        && owners.Find(child.Metadata.Namespace, reference.Name) is { } owner && owner.Metadata.Uid == reference.Uid
            ? owner
            : null;

    public void Added(TChild value)
    {
        AddOwner(value);
        AddAdopters(value);
    }

    public void Updated(TChild before, TChild after)
    {
        AddOwner(before);
        AddOwner(after);
        // An object can gain an adopter only by losing its controller or changing its labels.
        if (OwnerReferences.ControllerOf(before) is not null || !HaveSameLabels(before, after))
        {
            AddAdopters(after);
        }
    }

    public void Deleted(TChild last) => AddOwner(last);

    private static bool IsOwnerKind(OwnerReference reference) =>
        reference.Kind == TOwner.Definition.Name
        && reference.ApiVersion.StartsWith(TOwner.Definition.Group, StringComparison.Ordinal);

    private static bool HaveSameLabels(TChild one, TChild other) =>
        one.Metadata.Labels is { } labels && other.Metadata.Labels is { } others
            ? labels.Count == others.Count && !labels.Except(others).Any()
            : one.Metadata.Labels is null == other.Metadata.Labels is null;

    private void AddOwner(TChild child)
    {
        if (OwnerReferences.ControllerOf(child) is { } reference && IsOwnerKind(reference))
        {
            queue.Add(new ObjectKey(child.Metadata.Namespace, reference.Name));
        }
    }

    private void AddAdopters(TChild child)
    {
        if (Adoption is { Owners: var selectors } && OwnerReferences.ControllerOf(child) is null)
        {
            foreach (ObjectKey owner in selectors.Find(child.Metadata.Namespace, child.Metadata.Labels))
            {
                queue.Add(owner);
            }
        }
    }
}
