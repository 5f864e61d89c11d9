using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// A request for a deprecated API. A warning, the audit log and a metric show it, so that its client is found before an
/// upgrade (apiserver, pkg/endpoints/metrics/metrics.go: MonitorRequest).
/// </summary>
/// <param name="Warning">For the client.</param>
/// <param name="RemovedRelease">The first version of Kubernetes without the API; empty if none is planned.</param>
internal sealed record ApiDeprecation(string Warning, string RemovedRelease = "")
{
    /// <summary>Null if the kind is no deprecated beta (api, zz_generated.prerelease-lifecycle.go).</summary>
    public static ApiDeprecation? OfBeta(KindDescription kind, FeatureSet features) =>
        kind is { Group: "resource.k8s.io", Version: "v1beta2" } && features.Has(Feature.BetaDevicesWarning)
            ? new($"{kind.ApiVersion} {kind.Name} is deprecated in v1.36+, unavailable in v1.39+", "1.39")
            : null;

    public void AddTo(HttpContext http)
    {
        http.Features.Set(this);
        Warnings.Add(http, Warning);
        AuditNotes? audit = AuditNotes.Of(http);
        audit?.Annotate("k8s.io/deprecated", "true");
        if (RemovedRelease.Length > 0)
        {
            audit?.Annotate("k8s.io/removed-release", RemovedRelease);
        }
    }
}
