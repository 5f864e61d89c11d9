using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.ApiextensionsV1;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>
/// Objects cannot be created once their definition is being deleted. The definition is a condition of the creation, so
/// no object appears after the cleanup. Also delays the response to a write of a definition until it is in effect.
/// </summary>
internal sealed class DefinitionLifecycle(DefinitionCatalog catalog, ObjectStorage storage)
    : IAdmissionPlugin, IWriteObserver
{
    private static readonly KindDescription Kind = CustomResourceDefinition.Definition;
    private static readonly StorageCodec Codec = new(Kind);

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) =>
        request is { IsCreate: true, Write.Kind.Description.Custom: not null } ? EnterAsync(request) : default;

    public async ValueTask SettleAsync(WriteRequest write, Revision revision)
    {
        if (write.Kind.Description == Kind)
        {
            await catalog.WaitAsync(revision, CancellationToken.None);
        }
    }

    private async ValueTask<StatusError?> EnterAsync(AdmissionRequest request)
    {
        KindDescription kind = request.Write.Kind.Description;
        byte[] key = ObjectKeys.Of(Kind, "", $"{kind.Plural}.{kind.Group}");
        if (!request.IsRetry && catalog.Find(kind) is { IsDeleted: false } known)
        {
            request.Require(key, known.Revision);
            return null;
        }

        ApiResult<KeyResult> read = await storage.ReadAsync(key, request.Write.Cancellation);
        if (read is not { IsOK: true, Value.Stored: { } stored })
        {
            return read.Error ?? StatusErrors.NoSuchPath;
        }

        request.Require(key, stored.ModRevision);
        return Codec.Decode(stored.Value.Span, stored.ModRevision).Metadata.DeletionTimestamp is null
            ? null
            : request.Forbid("create not allowed while custom resource definition is terminating");
    }
}
