using Keelson.Controllers.Loop;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.PolicyV1;
using Keelson.Objects.RbacV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Controllers.Kinds;

/// <summary>
/// All kinds of the server whose objects can be deleted. Events are excluded: they have neither owners nor dependents,
/// and expire by themselves.
/// </summary>
internal sealed class DeletableKinds : IKindFollower
{
    private static readonly string[] Needed = ["delete", "list"];

    /// <summary>
    /// Kinds whose whole objects controllers and the scheduler read anyway. Of all others only the metadata is cached.
    /// </summary>
    private static readonly Dictionary<string, Action<Watches, IKindVisitor>> Whole =
        new(StringComparer.Ordinal)
        {
            [NameOf<CertificateSigningRequest>()] = Visit<CertificateSigningRequest>,
            [NameOf<ClusterRole>()] = Visit<ClusterRole>,
            [NameOf<Deployment>()] = Visit<Deployment>,
            [NameOf<Endpoints>()] = Visit<Endpoints>,
            [NameOf<EndpointSlice>()] = Visit<EndpointSlice>,
            [NameOf<Job>()] = Visit<Job>,
            [NameOf<Lease>()] = Visit<Lease>,
            [NameOf<Namespace>()] = Visit<Namespace>,
            [NameOf<Node>()] = Visit<Node>,
            [NameOf<PersistentVolumeClaim>()] = Visit<PersistentVolumeClaim>,
            [NameOf<Pod>()] = Visit<Pod>,
            [NameOf<PodDisruptionBudget>()] = Visit<PodDisruptionBudget>,
            [NameOf<ReplicaSet>()] = Visit<ReplicaSet>,
            [NameOf<ReplicationController>()] = Visit<ReplicationController>,
            [NameOf<ResourceClaim>()] = Visit<ResourceClaim>,
            [NameOf<ResourceQuota>()] = Visit<ResourceQuota>,
            [NameOf<Service>()] = Visit<Service>,
            [NameOf<ServiceAccount>()] = Visit<ServiceAccount>,
            [NameOf<StatefulSet>()] = Visit<StatefulSet>,
        };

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
        string resource = KindKeys.ResourceOf(kind);
        if (!Contains(kind) || !IsWatchable(kind))
        {
            return;
        }

        if (!Whole.TryGetValue(resource, out Action<Watches, IKindVisitor>? visit))
        {
            _visitor.Visit(_watches.ReadMetadata(kind), _watches.Find(kind)!);
        }
        else if (_visitedWhole.Add(resource))
        {
            visit(_watches, _visitor);
        }
    }

    /// <summary>
    /// Caches of whole objects stay: other controllers read them, and they refill if the kind returns.
    /// </summary>
    public void Remove(KindDescription kind)
    {
        if (!Whole.ContainsKey(KindKeys.ResourceOf(kind)) && _watches.Find(kind) is { } cache)
        {
            _watches.Forget(kind);
            _visitor.Remove(cache);
        }
    }

    private static string NameOf<T>()
        where T : IDescribedKind => KindKeys.ResourceOf(T.Definition);

    private static void Visit<T>(Watches watches, IKindVisitor visitor)
        where T : KubernetesObject, IDescribedKind => visitor.Visit(watches.Read<T>(), watches.Find(T.Definition)!);
}
