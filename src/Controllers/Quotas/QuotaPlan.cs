using Keelson.Controllers.Kinds;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Quotas;

namespace Keelson.Controllers.Quotas;

/// <summary>
/// Counts what is used of a quota (kubernetes, pkg/controller/resourcequota/resource_quota_controller.go).
/// </summary>
/// <remarks>
/// The API server adds each new object to the status itself. A cache that lacks the object would take that back, and
/// make room for one too many: so only objects that are as new as the quota may lower an amount.
/// </remarks>
internal sealed class QuotaPlan
{
    /// <summary>A grace period can be longer than a timer's maximum.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromHours(1);

    private readonly ResourceQuota _quota;
    private readonly Moment _now;
    private readonly Dictionary<string, Quantity> _hard;
    private readonly Dictionary<string, Quantity> _used;

    /// <summary>Kinds whose caches show less usage than the status, and may be stale.</summary>
    private readonly Queue<KindDescription> _unconfirmed = [];

    private readonly QuotaCounter _counter;

    /// <summary>By kind, what its objects use of each resource that it counts for.</summary>
    private readonly Dictionary<string, (CountedKind Kind, Dictionary<string, Quantity> Sums)> _counted = [];

    private bool _isDue;
    private TimeSpan? _again;

    /// <param name="kinds">Resources that none of them counts for keep their amounts.</param>
    public QuotaPlan(ResourceQuota quota, IEnumerable<CountedKind> kinds, QuotaCounter counter, Moment now)
    {
        (_quota, _counter, _now, _hard) = (quota, counter, now, quota.Spec.Hard ?? []);
        _used = (quota.Status.Used ?? []).Where(pair => _hard.ContainsKey(pair.Key)).ToDictionary();
        _isDue = !AreEqual(_hard, quota.Status.Hard) || !AreEqual(_used, quota.Status.Used);
        // Claims are counted after the pods that they may have been made for.
        foreach (CountedKind kind in kinds.OrderBy(static kind => kind.Kind.Name != Pod.Definition.Name))
        {
            Count(kind);
        }
    }

    /// <summary>
    /// The count and the status disagree, as they briefly do after each new object until both caches have it.
    /// </summary>
    public bool HasMismatch => _unconfirmed.Count > 0 || (!_isDue && !AreEqual(_used, _quota.Status.Used));

    public static bool AreEqual(Dictionary<string, Quantity> one, Dictionary<string, Quantity>? other) =>
        one.Count == (other?.Count ?? 0)
        && one.All(amount => other!.TryGetValue(amount.Key, out Quantity found) && found == amount.Value);

    /// <param name="timeLeft">
    /// How much longer a mismatch may last before the objects are listed from the server.
    /// </param>
    public Plan Decide(TimeSpan timeLeft)
    {
        if (HasMismatch && timeLeft > TimeSpan.Zero)
        {
            return new Plan { Writes = _isDue ? WriteStatus() : [], RequeueAfter = timeLeft };
        }

        if (!_unconfirmed.TryDequeue(out KindDescription? kind))
        {
            return new Plan { Writes = WriteStatus(), RequeueAfter = _again };
        }

        return new Plan
        {
            Query = new ServerQuery.ObjectsOf(kind, _quota.Metadata.Namespace, objects =>
            {
                Count(new CountedKind(kind, IsCurrent: true, objects));
                return Decide(timeLeft);
            }),
        };
    }

    private void Count(CountedKind kind)
    {
        Dictionary<string, Quantity> sums = _hard.Keys.Where(resource => _counter.Counts(kind.Kind, resource))
            .ToDictionary(static resource => resource, static _ => default(Quantity));
        Dictionary<string, Pod>? pods = null;
        foreach (KubernetesObject value in kind.Objects)
        {
            foreach ((string resource, Quantity amount) in UsageOf(value, TakePodOf(value, ref pods)))
            {
                if (sums.TryGetValue(resource, out Quantity sum))
                {
                    sums[resource] = QuotaUsage.Add(sum, amount);
                }
            }
        }

        _counted[KindKeys.ResourceOf(kind.Kind)] = (kind, sums);
        sums.Keys.ToList().ForEach(Settle);
    }

    /// <summary>A resource that pods and claims share waits until both are counted.</summary>
    private void Settle(string resource)
    {
        var parts = _counted.Values.Where(part => part.Sums.ContainsKey(resource)).ToList();
        if (parts.Count == 1 && _counter.IsShared(resource))
        {
            return;
        }

        Quantity sum = parts.Select(part => part.Sums[resource]).Aggregate(QuotaUsage.Add);
        KindDescription[] stale = [.. from part in parts where !part.Kind.IsCurrent select part.Kind.Kind];
        bool isKnown = _used.TryGetValue(resource, out Quantity before);
        if (!isKnown || sum > before || (sum < before && stale.Length == 0))
        {
            _used[resource] = sum;
            _isDue |= !isKnown || sum < before;
        }
        else if (sum < before)
        {
            stale.Except(_unconfirmed).ToList().ForEach(_unconfirmed.Enqueue);
        }
    }

    /// <summary>The pod that has paid for a claim. Each pays for one at most, whatever other claims say.</summary>
    /// <param name="pods">Those that have not, by uid; made when first needed.</param>
    private Pod? TakePodOf(KubernetesObject claim, ref Dictionary<string, Pod>? pods)
    {
        if (QuotaCounter.FindPodOf(claim) is not { } owner)
        {
            return null;
        }

        pods ??= _counted.Values.SelectMany(static part => part.Kind.Objects).OfType<Pod>()
            .DistinctBy(static pod => pod.Metadata.Uid).ToDictionary(static pod => pod.Metadata.Uid);
        string? named = pods.GetValueOrDefault(owner.Uid)?.Status.ExtendedResourceClaimStatus?.ResourceClaimName;
        return (named is null || named == claim.Metadata.Name) && pods.Remove(owner.Uid, out Pod? pod) ? pod : null;
    }

    private IEnumerable<KeyValuePair<string, Quantity>> UsageOf(KubernetesObject value, Pod? payer)
    {
        Dictionary<string, Quantity> usage = _counter.Of(value, _quota.Spec, payer);
        return value is Pod pod && IsOverdue(pod) ? usage.Where(static pair => pair.Key == "count/pods") : usage;
    }

    /// <summary>
    /// A pod on an unreachable node would block its replacement forever. It counts as terminated after twice its grace
    /// period.
    /// </summary>
    private bool IsOverdue(Pod pod)
    {
        if (pod.Metadata is not { DeletionTimestamp: { } end, DeletionGracePeriodSeconds: { } seconds })
        {
            return false;
        }

        var grace = TimeSpan.FromSeconds(Math.Clamp(seconds, 0, int.MaxValue));
        TimeSpan left = (2 * grace) - _now.Since(end - grace);
        if (left > TimeSpan.Zero && !(_again < left))
        {
            _again = left < DelayMax ? left : DelayMax;
        }

        return left <= TimeSpan.Zero;
    }

    private Write[] WriteStatus()
    {
        if (AreEqual(_hard, _quota.Status.Hard) && AreEqual(_used, _quota.Status.Used))
        {
            return [];
        }

        var status = new ResourceQuotaStatus { Hard = _hard, Used = _used };
        var next = new ResourceQuota { Metadata = _quota.Metadata, Spec = _quota.Spec, Status = status };
        return [new Write.UpdateStatus(next)];
    }
}
