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

    private bool _isDue;
    private TimeSpan? _again;

    /// <param name="kinds">Resources that none of them counts for keep their amounts.</param>
    public QuotaPlan(ResourceQuota quota, IEnumerable<CountedKind> kinds, Moment now)
    {
        (_quota, _now, _hard) = (quota, now, quota.Spec.Hard ?? []);
        _used = (quota.Status.Used ?? []).Where(pair => _hard.ContainsKey(pair.Key)).ToDictionary();
        _isDue = !AreEqual(_hard, quota.Status.Hard) || !AreEqual(_used, quota.Status.Used);
        foreach (CountedKind kind in kinds)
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
        Dictionary<string, Quantity> sums = _hard.Keys.Where(resource => QuotaUsage.Counts(kind.Kind, resource))
            .ToDictionary(static resource => resource, static _ => default(Quantity));
        foreach ((string resource, Quantity amount) in kind.Objects.SelectMany(UsageOf))
        {
            if (sums.TryGetValue(resource, out Quantity sum))
            {
                sums[resource] = QuotaUsage.Add(sum, amount);
            }
        }

        foreach ((string resource, Quantity sum) in sums)
        {
            bool isKnown = _used.TryGetValue(resource, out Quantity before);
            if (!isKnown || sum > before || (sum < before && kind.IsCurrent))
            {
                _used[resource] = sum;
                _isDue |= !isKnown || sum < before;
            }
            else if (sum < before && !_unconfirmed.Contains(kind.Kind))
            {
                _unconfirmed.Enqueue(kind.Kind);
            }
        }
    }

    private IEnumerable<KeyValuePair<string, Quantity>> UsageOf(KubernetesObject value)
    {
        Dictionary<string, Quantity> usage = QuotaUsage.Of(value, _quota.Spec);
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
