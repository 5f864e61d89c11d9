using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Objects.ResourceV1;

namespace Keelson.Controllers.Kinds;

/// <summary>
/// All kinds of the server whose objects can be deleted. Events are excluded: they have neither owners nor dependents,
/// and expire by themselves.
/// </summary>
internal sealed class DeletableKinds : IKindFollower, IInformerVisitor
{
    private static readonly string[] Needed = ["delete", "list"];

    private readonly Watches _watches;
    private readonly IKindVisitor _visitor;
    private readonly HashSet<string> _visitedWhole = new(StringComparer.Ordinal);

    private DeletableKinds(Watches watches, IKindVisitor visitor)
    {
        _watches = watches;
        _visitor = visitor;
    }

    /// <summary>Visits the current kinds, and each one added later.</summary>
    public static void Follow(Watches watches, IKindVisitor visitor) =>
        watches.Kinds.Follow(new DeletableKinds(watches, visitor));

    public static bool Contains(KindDescription kind) =>
        kind is not { Plural: "events", Group: "" or "events.k8s.io" }
        && (kind.Verbs.Count == 0 || Needed.All(kind.Verbs.Contains));

    /// <summary>An aggregated API may have no watch. Its kinds have no cache, and are not visited.</summary>
    public static bool IsWatchable(KindDescription kind) => kind.Verbs.Count == 0 || kind.Verbs.Contains("watch");

    public void Add(KindDescription kind)
    {
        if (!Contains(kind) || !IsWatchable(kind))
        {
            return;
        }

        // Quotas count the devices of claims by their classes, but cannot ask for a kind that the server may not have.
        if (KindKeys.ResourceOf(kind) == KindKeys.ResourceOf(ResourceClaim.Definition))
        {
            _watches.Read<ResourceClaim>();
        }
        else if (KindKeys.ResourceOf(kind) == KindKeys.ResourceOf(DeviceClass.Definition))
        {
            _watches.Read<DeviceClass>();
        }

        // Only the metadata is cached, unless the process has the whole objects anyway.
        if (!_watches.TryVisitWhole(kind, this))
        {
            _visitor.Visit(_watches.ReadMetadata(kind), _watches.Find(kind)!);
        }
    }

    public void Visit<T>(SharedInformer<T> informer, KindDescription kind)
        where T : KubernetesObject
    {
        if (_visitedWhole.Add(KindKeys.ResourceOf(kind)))
        {
            _visitor.Visit(_watches.Require(informer, kind), _watches.Find(kind)!);
        }
    }

    /// <summary>
    /// Caches of whole objects stay: other controllers read them, and they refill if the kind returns.
    /// </summary>
    public void Remove(KindDescription kind)
    {
        if (!_visitedWhole.Contains(KindKeys.ResourceOf(kind)) && _watches.Find(kind) is { } cache)
        {
            _watches.Forget(kind);
            _visitor.Remove(cache);
        }
    }
}
