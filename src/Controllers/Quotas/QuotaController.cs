using System.Collections.Concurrent;
using Keelson.Client.Caches;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Quotas;
using DeviceClass = Keelson.Objects.ResourceV1.DeviceClass;

namespace Keelson.Controllers.Quotas;

/// <summary>Reconciles resource quotas by <see cref="QuotaPlan"/>, for all kinds that the server has.</summary>
internal sealed class QuotaController : IController, IKindVisitor
{
    /// <summary>
    /// How long to wait for a mismatch between the caches to clear, which normally takes far less. Also limits how
    /// often a quota's objects are listed.
    /// </summary>
    private static readonly TimeSpan MismatchTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Watches _watches;
    private readonly ILister<ResourceQuota> _quotas;
    private readonly KindCaches _caches = new();

    /// <summary>By <see cref="Moment.Elapsed"/>.</summary>
    private readonly ConcurrentDictionary<ObjectKey, TimeSpan> _mismatchSince = new();

    /// <summary>Null unless the server has that kind.</summary>
    private volatile SharedInformer<DeviceClass>? _classes;
    private volatile QuotaCounter _counter = new([]);

    public QuotaController(Watches watches)
    {
        _watches = watches;
        _quotas = watches.Follow<ResourceQuota>();
        // The usage of these kinds depends on more than their metadata.
        watches.Read<Pod>();
        watches.Read<Service>();
        watches.Read<PersistentVolumeClaim>();
        DeletableKinds.Follow(watches, this);
    }

    public void Visit<T>(SharedInformer<T> informer, IWatchedCache cache)
        where T : KubernetesObject
    {
        if (informer is SharedInformer<DeviceClass> classes)
        {
            _classes = classes;
            classes.AddHandler(new ChangeHandler<DeviceClass>(_ =>
            {
                _counter = new QuotaCounter(classes.Lister.List());
                _quotas.List().ToList().ForEach(quota => _watches.Add(ObjectKey.Of(quota)));
            }));
        }
        else if (cache.Kind.IsNamespaced)
        {
            _caches.Add(cache);
            informer.AddHandler(new UsageChanges<T>(this, cache.Kind));
            Wake("", cache.Kind, static _ => true);
        }
    }

    public void Remove(IWatchedCache cache) => _caches.Remove(cache);

    public Plan PlanFor(ObjectKey key, Moment now)
    {
        TimeSpan since = _mismatchSince.TryRemove(key, out TimeSpan known) ? known : now.Elapsed;
        if (_quotas.Find(key.Namespace, key.Name) is not { } quota)
        {
            return Plan.Nothing;
        }

        if (_classes is { HasSynced: false })
        {
            return new Plan { RequeueAfter = MismatchTimeout };
        }

        // Handlers may lag behind the cache.
        var counter = new QuotaCounter(_classes?.Lister.List() ?? []);
        long version = long.Parse(quota.Metadata.ResourceVersion, CultureInfo.InvariantCulture);
        ILookup<bool, IWatchedCache> isFilled = _caches.All
            .Where(cache => Counts(quota, cache.Kind, counter) && !_watches.Kinds.IsStale(cache.Kind))
            .ToLookup(static cache => cache.HasReached(1));
        // Check the version before listing the objects, so that they are at least that new.
        CountedKind[] kinds =
        [
            .. isFilled[true]
                .Select(cache => new CountedKind(cache.Kind, cache.HasReached(version), cache.List(key.Namespace))),
        ];
        var count = new QuotaPlan(quota, kinds, counter, now);
        TimeSpan timeLeft = MismatchTimeout - (now.Elapsed - since);
        if (count.HasMismatch && timeLeft > TimeSpan.Zero)
        {
            _mismatchSince[key] = since;
        }

        Plan plan = count.Decide(timeLeft) with { Size = kinds.Sum(static kind => kind.Objects.Count) };
        return isFilled.Contains(false) ? plan with { RequeueAfter = MismatchTimeout } : plan;
    }

    private static bool Counts(ResourceQuota quota, KindDescription kind, QuotaCounter counter) =>
        quota.Spec.Hard?.Keys.Any(resource => counter.Counts(kind, resource)) == true;

    private void Wake(string ns, KindDescription kind, Func<ResourceQuotaSpec, bool> isAffected)
    {
        foreach (ResourceQuota quota in _quotas.List(ns))
        {
            if (Counts(quota, kind, _counter) && isAffected(quota.Spec))
            {
                _watches.Add(ObjectKey.Of(quota));
            }
        }
    }

    /// <summary>Most changes are of a status, and are not worth counting a namespace again.</summary>
    private sealed class UsageChanges<T>(QuotaController controller, KindDescription kind) : IObjectHandler<T>
        where T : KubernetesObject
    {
        public void Added(T value) => controller.Wake(value.Metadata.Namespace, kind, static _ => true);

        public void Updated(T before, T after) => controller.Wake(after.Metadata.Namespace, kind, quota =>
            before.Metadata.DeletionTimestamp != after.Metadata.DeletionTimestamp
            || !QuotaPlan.AreEqual(QuotaUsage.Of(before, quota), QuotaUsage.Of(after, quota)));

        public void Deleted(T last) => Added(last);
    }
}
