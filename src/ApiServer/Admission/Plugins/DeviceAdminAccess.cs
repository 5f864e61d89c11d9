using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.ResourceV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// A device request with admin access reaches devices that are already in use. Such requests, and allocations for them,
/// are only allowed in namespaces with a certain label (kubernetes, pkg/registry/resource/utils.go).
/// </summary>
internal sealed class DeviceAdminAccess(ObjectStorage storage) : IAdmissionPlugin
{
    private const string Label = "resource.kubernetes.io/admin-access";
    private const string Refusal =
        $"Forbidden: admin access to devices requires the `{Label}: true` label on the containing namespace";

    private static readonly KindDescription Kind = Objects.CoreV1.Namespace.Definition;
    private static readonly StorageCodec Codec = new(Kind);

    public ValueTask<StatusError?> PrepareAsync(AdmissionRequest request)
    {
        // Requests are immutable, and an allocation may always be removed.
        string? field = request.Before is null ? FindRequest(request.Value)
            : request.Write.Subresource == "status" && FindGrant(request.Before) is null ? FindGrant(request.Value)
            : null;
        return field is null ? default : CheckNamespaceAsync(request, field);
    }

    private async ValueTask<StatusError?> CheckNamespaceAsync(AdmissionRequest request, string field)
    {
        WriteRequest write = request.Write;
        ApiResult<KeyResult> read =
            await storage.ReadAsync(ObjectKeys.Of(Kind, "", write.Namespace), write.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        bool isOpen = read.Value.Stored is { } stored
            && Codec.Decode(stored.Value.Span, stored.ModRevision).Metadata.Labels?.GetValueOrDefault(Label) == "true";
        if (!isOpen)
        {
            request.Errors = [.. request.Errors, new("FieldValueForbidden", field, Refusal)];
        }

        return null;
    }

    private static string? FindRequest(KubernetesObject value)
    {
        ResourceClaimSpec? spec = (value as ResourceClaim)?.Spec ?? (value as ResourceClaimTemplate)?.Spec.Spec;
        return spec?.Devices.Requests?.FindIndex(
            static request => request.Exactly?.AdminAccess == true) is >= 0 and var index
            ? $"spec.devices.requests[{index}].adminAccess"
            : null;
    }

    private static string? FindGrant(KubernetesObject value) =>
        (value as ResourceClaim)?.Status.Allocation?.Devices.Results?.FindIndex(
            static result => result.AdminAccess == true) is >= 0 and var index
            ? $"status.allocation.devices.results[{index}].adminAccess"
            : null;
}
