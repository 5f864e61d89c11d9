using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>Creates the namespace of a new object (kubernetes, plugin/pkg/admission/namespace/autoprovision).</summary>
/// <param name="writer">The writer exists only after its plugins.</param>
internal sealed class NamespaceAutoProvision(ObjectStorage storage, ServedKinds kinds, Func<ObjectWriter> writer)
    : IAdmissionPlugin
{
    public async ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        if (request is not { IsCreate: true, Write: { IsDryRun: false, Namespace: { Length: > 0 } name } write })
        {
            return null;
        }

        ApiResult<KeyResult> read =
            await storage.ReadAsync(ObjectKeys.Of(Namespace.Definition, "", name), write.Cancellation);
        if (!read.IsOK || read.Value.Stored is not null)
        {
            return read.Error;
        }

        ApiResult<WriteResult> created = await writer().CreateAsync(
            new Namespace { Metadata = new() { Name = name } },
            new(kinds.Find(Namespace.Definition), "", "")
            {
                User = UserInfo.Server,
                Cancellation = write.Cancellation,
            });
        return created.IsOK || created.Error.Reason == "AlreadyExists" ? null : request.Forbid(created.Error.Message);
    }
}
