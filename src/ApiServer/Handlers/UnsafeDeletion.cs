using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// The option ignoreStoreReadErrorWithClusterBreakingPotential: removes a value that cannot be decrypted or decoded,
/// without admission. That takes a permission of its own, because the object may be intact and only its key missing.
/// </summary>
internal sealed class UnsafeDeletion(ObjectStorage storage, ChangeRecorder? recorder)
{
    private const string Verb = "unsafe-delete-ignore-read-errors";

    /// <summary>Null if an ordinary deletion is to decide: the object is readable, or missing.</summary>
    public async ValueTask<Response?> TryAsync(ApiCall call, WriteRequest request)
    {
        request.Audit?.Annotate("apiserver.k8s.io/unsafe-delete-ignore-read-error", "");
        byte[] key = ObjectKeys.Of(request.Kind.Description, request.Namespace, request.Name);
        var query = new RangeCommand(KeyBounds.Single(key)) { KeysOnly = true };
        using RangeReply? found = (await storage.ReadAsync(query, request.Cancellation)).Value;
        if (found?.Values is not [var stored] || !await IsUnreadableAsync(key, request))
        {
            return null;
        }

        if (await call.Authorize(call.User, call.Info with { Verb = Verb }, request.Cancellation) is { } refusal)
        {
            return refusal;
        }

        var removal = new ObjectWrite(key, stored.ModRevision, Value: null) { IsDryRun = request.IsDryRun };
        KubernetesObject last = request.Kind.Codec.Salvage(stored);
        ApiResult<WriteOutcome> outcome =
            await (recorder?.Prepare(new ObjectWritten(request, last, default, IsDelete: true), removal) is { } change
                ? recorder.WriteAsync(change, removal, write => storage.WriteAsync(write, request.Cancellation))
                : storage.WriteAsync(removal, request.Cancellation));
        return !outcome.IsOK ? Response.OfError(outcome.Error)
            : outcome.Value.Succeeded ? StatusResponses.Deleted(last)
            : null;
    }

    private async ValueTask<bool> IsUnreadableAsync(byte[] key, WriteRequest request)
    {
        ApiResult<KeyResult> read = await storage.ReadAsync(key, request.Cancellation);
        if (read.Value?.Stored is not { } stored)
        {
            // The errors of a store that does not respond have other reasons.
            return read.Error?.Reason == "InternalError";
        }

        try
        {
            await request.Kind.Codec.DecodeAsync(stored.Value, stored.ModRevision, request.Cancellation);
            return false;
        }
        catch (ObjectFormatException)
        {
            return true;
        }
    }
}
