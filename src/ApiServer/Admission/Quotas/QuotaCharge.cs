using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Quotas;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.ApiServer.Admission.Quotas;

/// <summary>
/// What a write adds to the quotas of its namespace, or why they refuse it (apiserver,
/// pkg/admission/plugin/resourcequota/controller.go: CheckRequest).
/// </summary>
internal static class QuotaCharge
{
    /// <summary>Whether a write can use more of anything.</summary>
    public static bool IsPossible(AdmissionRequest request) => (request.Before, request.Write.Subresource) switch
    {
        _ when request.IsDelete => false,
        (null, _) or (Pod, "resize") => true,
        (Service or PersistentVolumeClaim or ResourceClaim, "") or (PersistentVolumeClaim, "status") => true,
        // A deadline moves a pod into another scope.
        (Pod before, "") =>
            before.Spec.ActiveDeadlineSeconds is null != ((Pod)request.Value).Spec.ActiveDeadlineSeconds is null,
        _ => false,
    };

    /// <returns>The quotas that change, as they are afterwards.</returns>
    /// <param name="pod">As for <see cref="QuotaCounter.Of"/>.</param>
    public static ApiResult<List<ResourceQuota>> Of(
        AdmissionRequest request, IEnumerable<ResourceQuota> quotas, QuotaCounter counter, Pod? pod, DateTimeOffset now)
    {
        KubernetesObject value = request.Value;
        // The status of a claim reports what has happened already.
        bool canRefuse = request.Write.Subresource != "status";
        ResourceQuota[] concerned =
            [.. quotas.Where(quota => LimitedBy(quota, value, counter).Any() && QuotaScopes.Cover(quota.Spec, value))];
        List<(ResourceQuota Quota, Dictionary<string, Quantity> Added)> charges =
            [.. concerned.Select(quota => (quota, Add(quota, request, each => counter.Of(each, quota.Spec, pod))))];
        string? error = concerned.Select(quota => FindUncountable(quota, value, counter))
            .Concat(charges.Select(static charge => FindExcess(charge.Quota, charge.Added)))
            .FirstOrDefault(static error => error is not null);
        return canRefuse && error is not null
            ? request.Forbid(error)
            : charges.Where(static charge => charge.Added.Count > 0)
                .Select(charge => Charge(charge.Quota, charge.Added, now)).ToList();
    }

    private static IEnumerable<string> LimitedBy(ResourceQuota quota, KubernetesObject value, QuotaCounter counter) =>
        (quota.Status.Hard ?? []).Keys.Where(resource => counter.Counts(value.Kind, resource))
            .Order(StringComparer.Ordinal);

    /// <summary>Only increases are charged; the quota controller accounts for decreases.</summary>
    private static Dictionary<string, Quantity> Add(
        ResourceQuota quota, AdmissionRequest request, Func<KubernetesObject, Dictionary<string, Quantity>> usageOf)
    {
        Dictionary<string, Quantity> had = request.Before is { } before ? usageOf(before) : [];
        return usageOf(request.Value)
            .Where(pair => quota.Status.Hard!.ContainsKey(pair.Key) && quota.Status.Used?.ContainsKey(pair.Key) == true
                && pair.Value > had.GetValueOrDefault(pair.Key))
            .ToDictionary(static pair => pair.Key, pair => pair.Value - had.GetValueOrDefault(pair.Key));
    }

    private static string? FindUncountable(ResourceQuota quota, KubernetesObject value, QuotaCounter counter)
    {
        string[] resources = [.. LimitedBy(quota, value, counter)];
        string unbounded = value is Pod pod ? string.Join("; ", PodCharges.FindUnbounded(pod.Spec, resources)) : "";
        return unbounded.Length > 0 ? $"failed quota: {quota.Metadata.Name}: must specify {unbounded}"
            : Array.TrueForAll(resources, resource => quota.Status.Used?.ContainsKey(resource) == true) ? null
            : $"status unknown for quota: {quota.Metadata.Name}, resources: {string.Join(',', resources)}";
    }

    private static string? FindExcess(ResourceQuota quota, Dictionary<string, Quantity> added)
    {
        ResourceQuotaStatus status = quota.Status;
        string[] exceeded =
        [
            .. added.Keys.Where(resource => status.Used![resource] + added[resource] > status.Hard![resource])
                .Order(StringComparer.Ordinal),
        ];
        return exceeded.Length == 0
            ? null
            : $"exceeded quota: {quota.Metadata.Name}, requested: {Write(added)}, used: {Write(status.Used!)}, "
                + $"limited: {Write(status.Hard!)}";

        string Write(Dictionary<string, Quantity> amounts) =>
            string.Join(',', exceeded.Select(resource => $"{resource}={amounts[resource]}"));
    }

    private static ResourceQuota Charge(ResourceQuota quota, Dictionary<string, Quantity> added, DateTimeOffset now)
    {
        ResourceQuota next = quota.Clone();
        foreach ((string resource, Quantity amount) in added)
        {
            next.Status.Used![resource] = QuotaUsage.Add(next.Status.Used[resource], amount);
        }

        FieldManager.Record(next, quota, FieldManager.Server, "status", now);
        return next;
    }
}
