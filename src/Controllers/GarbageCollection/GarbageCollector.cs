using Keelson.Client.Caches;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.GarbageCollection;

/// <summary>
/// Reconciles owners and their objects by <see cref="GarbagePlan"/>. An index from owners to objects in the cache of
/// each kind replaces upstream's graph.
/// </summary>
internal sealed class GarbageCollector : IController, IKindVisitor
{
    private const string OwnerIndex = "owner";

    /// <summary>The polling interval while a new kind's cache syncs.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Watches _watches;
    private readonly KindCaches _caches = new();
    private readonly RecentlyDeleted _deleted = new();

    public GarbageCollector(Watches watches)
    {
        _watches = watches;
        DeletableKinds.Follow(watches, this);
        watches.Kinds.Cached += EnqueueUnresolved;
    }

    public string EventSource => "garbage-collector-controller";

    public void Visit<T>(SharedInformer<T> informer, IWatchedCache cache)
        where T : KubernetesObject
    {
        informer.AddIndex(OwnerIndex, OwnersOf);
        _caches.Add(cache);
        informer.AddHandler(new GarbageHandler<T>(this));
    }

    public void Remove(IWatchedCache cache) => _caches.Remove(cache);

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        (string resource, ObjectKey objectKey) = KindKeys.Read(key);
        if (_caches.Find(resource)?.Find(objectKey.Namespace, objectKey.Name) is not { } item)
        {
            return Plan.Nothing;
        }

        if (item.Metadata.DeletionTimestamp is not null && !_watches.Kinds.AreCached)
        {
            // The object may have dependents that no cache shows yet.
            return new Plan { RequeueAfter = PollInterval };
        }

        IEnumerable<OwnerReference> owners = item.Metadata.OwnerReferences ?? [];
        OwnerState[] states = [.. owners.Select(owner => StateOf(item, owner))];
        Plan plan = GarbagePlan.Of(item, states, DependentsOf(item));
        if (item.Metadata.DeletionTimestamp is not null)
        {
            // Each dependent that goes queues an owner that waits for them.
            return item.Metadata.Finalizers is { Count: > 0 }
                ? plan with { Size = DependentsOf(item).Count() }
                : plan;
        }

        return Array.Exists(states, owner => IsElsewhere(item, owner))
            ? plan with
            {
                Events = [.. states.Where(owner => IsElsewhere(item, owner)).Select(owner => Explain(item, owner))],
            }
            : plan;
    }

    public void Enqueue(KubernetesObject value) => _watches.Add(KindKeys.Of(value));

    /// <summary>
    /// Handles a deletion: its dependents lose an owner, and its owners may have been waiting for it.
    /// </summary>
    public void Forget(KubernetesObject value)
    {
        _deleted.Add(value.Metadata.Uid, value.Metadata.Namespace);
        if (value.Metadata.DeletionTimestamp is not null)
        {
            // Frees what the loop remembers of its last plan.
            Enqueue(value);
        }

        EnqueueDependents(value);
        EnqueueDeletingOwners(value);
    }

    /// <summary>Queues the object's terminating owners, which may be waiting for it.</summary>
    public void EnqueueDeletingOwners(KubernetesObject value)
    {
        foreach (OwnerReference reference in value.Metadata.OwnerReferences ?? [])
        {
            if (Find(value, reference) is { Metadata.DeletionTimestamp: not null } owner)
            {
                Enqueue(owner);
            }
        }
    }

    /// <summary>Queues the object's dependents, which have to be handled before it.</summary>
    public void EnqueueDependents(KubernetesObject value)
    {
        foreach (KubernetesObject dependent in DependentsOf(value))
        {
            Enqueue(dependent);
        }
    }

    /// <summary>No event tells of an owner that was deleted before the cache of its kind had synced.</summary>
    private void EnqueueUnresolved()
    {
        foreach (KubernetesObject item in _caches.All.SelectMany(static cache => cache.List("")))
        {
            if (item.Metadata.OwnerReferences?.Exists(owner => Find(item, owner) is null) == true)
            {
                Enqueue(item);
            }
        }
    }

    private static IEnumerable<string> OwnersOf(KubernetesObject value) =>
        (value.Metadata.OwnerReferences ?? []).Select(static owner => owner.Uid).Distinct();

    private static PlannedEvent Explain(KubernetesObject item, OwnerState owner) => PlannedEvent.Warning(
        item,
        "OwnerRefInvalidNamespace",
        $"ownerRef [{owner.Reference.ApiVersion}/{owner.Reference.Kind}, namespace: {item.Metadata.Namespace}, "
        + $"name: {owner.Reference.Name}, uid: {owner.Reference.Uid}] "
        + $"does not exist in namespace \"{item.Metadata.Namespace}\"");

    /// <summary>The owner is in another namespace, where it does not count. People should learn why.</summary>
    private bool IsElsewhere(KubernetesObject item, OwnerState owner) =>
        (owner.Presence == OwnerPresence.Missing || item.Metadata.Namespace.Length == 0)
        && !_deleted.Contains(owner.Reference.Uid, item.Metadata.Namespace)
        && CacheOf(owner.Reference) is { Kind.IsNamespaced: true } cache
        && cache.ByUid(owner.Reference.Uid).Any(other => other.Metadata.Namespace != item.Metadata.Namespace);

    private IEnumerable<KubernetesObject> DependentsOf(KubernetesObject value) =>
        _caches.All.SelectMany(cache => cache.ByIndex(OwnerIndex, value.Metadata.Uid));

    private OwnerState StateOf(KubernetesObject item, OwnerReference reference)
    {
        if (CacheOf(reference) is not { } cache)
        {
            // A deleted definition takes its kind along, perhaps before the dependents of its objects have their turn.
            bool isGone = _deleted.Contains(reference.Uid, item.Metadata.Namespace);
            return new OwnerState(reference, isGone ? OwnerPresence.Gone : OwnerPresence.Unknown, null);
        }

        if (cache.Kind.IsNamespaced && item.Metadata.Namespace.Length == 0)
        {
            return new OwnerState(reference, OwnerPresence.Present, null);
        }

        if (Find(item, reference) is { } owner)
        {
            return new OwnerState(
                reference,
                GarbagePlan.WaitsForDependents(owner) ? OwnerPresence.WaitsForDependents : OwnerPresence.Present,
                owner);
        }

        // The server is asked even if the owner has left the cache, because lists omit what cannot be decoded. It is
        // asked in the reference's version: an owner that cannot be looked up is no reason to delete.
        string version = GroupVersion.Parse(reference.ApiVersion).Version;
        if (version.Length == 0
            || !version.All(static character => char.IsAsciiLetterOrDigit(character) || character == '-'))
        {
            return new OwnerState(reference, OwnerPresence.Unknown, null);
        }

        var key = new ObjectKey(NamespaceOf(cache, item), reference.Name);
        return new OwnerState(
            reference, OwnerPresence.Missing, KindKeys.Identity(InVersion(cache.Kind, version), key, reference.Uid));
    }

    private static KindDescription InVersion(KindDescription kind, string version) => kind.Version == version
        ? kind
        : PartialObjectMetadata.Describe(
            new() { Group = kind.Group, Version = version, Kind = kind.Name }, kind.Plural, kind.IsNamespaced, []);

    private KubernetesObject? Find(KubernetesObject item, OwnerReference reference) =>
        CacheOf(reference) is { } cache && cache.Find(NamespaceOf(cache, item), reference.Name) is { } owner
        && owner.Metadata.Uid == reference.Uid
            ? owner
            : null;

    private IWatchedCache? CacheOf(OwnerReference reference) =>
        _caches.Find(GroupVersion.Parse(reference.ApiVersion).Group, reference.Kind);

    private static string NamespaceOf(IWatchedCache owners, KubernetesObject item) =>
        owners.Kind.IsNamespaced ? item.Metadata.Namespace : "";
}
