using Keelson.ApiServer.Admission.Configuration;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Quotas;

namespace Keelson.ApiServer.Admission.Quotas;

/// <summary>
/// Refuses the use of limited resources that no quota covers (apiserver,
/// pkg/admission/plugin/resourcequota/controller.go: CheckRequest).
/// </summary>
internal sealed class RequiredQuotas(ObjectCache<ResourceQuota> quotas, ResourceQuotaConfiguration settings)
    : IAdmissionPlugin
{
    private readonly List<ResourceQuotaConfiguration.LimitedResource> _limited =
        settings.LimitedResources.TrueForAll(static limited => limited.Resource.Length > 0)
            ? settings.LimitedResources
            : throw new FormatException("the ResourceQuotaConfiguration is invalid: each entry needs a resource");

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        _limited.Count > 0 && request.Write is { Path: not null, Namespace.Length: > 0, Subresource: not "status" }
        && QuotaCharge.IsPossible(request) ? new(Check(request)) : default;

    private static bool IsIn(KubernetesObject value, ScopedResourceSelectorRequirement scope) =>
        QuotaScopes.Cover(new() { ScopeSelector = new() { MatchExpressions = [scope] } }, value);

    private static IEnumerable<ScopedResourceSelectorRequirement> ScopesOf(ResourceQuota quota) =>
        (quota.Spec.Scopes ?? [])
            .Select(static name => new ScopedResourceSelectorRequirement { ScopeName = name, Operator = "Exists" })
            .Concat(quota.Spec.ScopeSelector?.MatchExpressions ?? []);

    private StatusError? Check(AdmissionRequest request)
    {
        KubernetesObject value = request.Value;
        var limits = _limited.FindAll(one => (one.ApiGroup, one.Resource) == (value.Kind.Group, value.Kind.Plural));
        Dictionary<string, Quantity> had = request.Before is { } before ? QuotaUsage.Of(before, new()) : [];
        Dictionary<string, Quantity> used = QuotaUsage.Of(value, new());
        if (!used.Any(pair => pair.Value > had.GetValueOrDefault(pair.Key)))
        {
            return null;
        }

        IEnumerable<ResourceQuota> all = quotas.In(request.Write.Namespace);
        string resources = string.Join(
            ',',
            used.Keys.Where(name => !used[name].IsZero
                && limits.Exists(limit => limit.MatchContains.Exists(name.Contains))
                && !all.Any(one => one.Status.Hard?.ContainsKey(name) == true && QuotaScopes.Cover(one.Spec, value)))
                .Order(StringComparer.Ordinal));
        string scopes = string.Join(
            ' ',
            from scope in limits.SelectMany(static limit => limit.MatchScopes)
            where IsIn(value, new() { ScopeName = scope.ScopeName, Operator = scope.Operator, Values = scope.Values })
                && !all.SelectMany(ScopesOf).Any(own => own.ScopeName == scope.ScopeName && IsIn(value, own))
            select $"{{{scope.ScopeName} {scope.Operator} [{string.Join(' ', scope.Values)}]}}");
        return resources.Length > 0 ? request.Forbid($"insufficient quota to consume: {resources}")
            : scopes.Length > 0 ? StatusErrors.Unclassified($"insufficient quota to match these scopes: [{scopes}]")
            : null;
    }
}
