using Keelson.Client.Caches;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.GarbageCollection;

/// <summary>
/// Notifies the collector of the few changes that matter to it. Most are changes of a status, and pods have very many.
/// </summary>
internal sealed class GarbageHandler<T>(GarbageCollector collector) : IObjectHandler<T>
    where T : KubernetesObject
{
    public void Added(T value)
    {
        if (value.Metadata.OwnerReferences is { Count: > 0 } || value.Metadata.DeletionTimestamp is not null)
        {
            collector.Enqueue(value);
        }
    }

    public void Updated(T before, T after)
    {
        if (before.Metadata.Uid != after.Metadata.Uid)
        {
            collector.Forget(before);
            Added(after);
        }
        else if (!AreEquivalent(before.Metadata, after.Metadata))
        {
            collector.Enqueue(after);
            // The object's previous owners may be waiting for it, although it may no longer refer to them.
            collector.EnqueueDeletingOwners(before);
            if (after.Metadata.DeletionTimestamp is not null)
            {
                collector.EnqueueDependents(after);
            }
        }
    }

    public void Deleted(T last) => collector.Forget(last);

    private static bool AreEquivalent(ObjectMeta one, ObjectMeta other) =>
        one.DeletionTimestamp is null == other.DeletionTimestamp is null
        && (one.Finalizers ?? []).SequenceEqual(other.Finalizers ?? [])
        && (one.OwnerReferences ?? []).Select(static owner => (owner.Uid, owner.BlockOwnerDeletion))
            .SequenceEqual((other.OwnerReferences ?? []).Select(static owner => (owner.Uid, owner.BlockOwnerDeletion)));
}
