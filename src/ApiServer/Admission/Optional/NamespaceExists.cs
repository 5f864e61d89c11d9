using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>Refuses writes in a missing namespace (kubernetes, plugin/pkg/admission/namespace/exists).</summary>
internal sealed class NamespaceExists(ObjectStorage storage) : IAdmissionPlugin
{
    private readonly ObjectLookup<Namespace> _namespaces = new(storage);

    public async ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        request.Write.Namespace is { Length: > 0 } name ? (await _namespaces.GetAsync(request, name)).Error : null;
}
