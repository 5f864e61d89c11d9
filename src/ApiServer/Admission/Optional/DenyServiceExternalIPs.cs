using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>Services may keep and drop external IPs, but get no new ones (kubernetes, plugin/pkg/admission).</summary>
internal sealed class DenyServiceExternalIPs : IAdmissionPlugin
{
    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        request is { IsDelete: false, Write.Subresource: "", Value: Service { Spec.ExternalIPs: { } addresses } }
        && addresses.Except((request.Before as Service)?.Spec.ExternalIPs ?? []).Any()
            ? new(request.Forbid("Use of external IPs is denied by admission control"))
            : default;
}
