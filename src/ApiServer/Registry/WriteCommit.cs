using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Registry;

/// <summary>Stores a prepared object, in one transaction with what the plugins require and add.</summary>
internal sealed class WriteCommit(ObjectStorage storage)
{
    /// <summary>Null if objects are stored without claims.</summary>
    public IClaimWriter? Claims { get; set; }

    public List<IWriteObserver> Observers { get; } = [];

    /// <summary>Null if the object, or a key that a plugin required, has changed since it was read.</summary>
    public async ValueTask<ApiResult<WriteResult>?> RunAsync(WriteAttempt attempt)
    {
        AdmissionRequest admitted = attempt.Admitted;
        WriteRequest request = admitted.Write;
        ApiResult<ReadOnlyMemory<byte>> encoded =
            await request.Kind.Codec.EncodeAsync(admitted.Value, request.Cancellation);
        ApiResult<ReadOnlyMemory<byte>> shown =
            encoded.IsOK ? await request.Kind.Codec.ToResponseAsync(encoded.Value, admitted.Value, request) : encoded;
        if (!shown.IsOK)
        {
            return shown.Error;
        }

        ReadOnlyMemory<byte> stored = encoded.Value;
        if (attempt is { Removes: false, Current: { } current } && stored.Span.SequenceEqual(current.Value.Span)
            && !await storage.IsStaleAsync(current, request.Cancellation))
        {
            return new WriteResult(new StoredObject(request.Kind, shown.Value, current.ModRevision), admitted.Value);
        }

        ObjectWrite write = WriteOf(attempt, stored);
        ApiResult<WriteOutcome> outcome =
            await storage.HasRoomAsync(FullStoreRules.LimitOf(attempt, stored.Length), request.Cancellation)
                ? await (Claims?.WriteAsync(write, admitted) ?? storage.WriteAsync(write, request.Cancellation))
                : await storage.RefuseAsync(write, FullStoreRules.Refusal, request.Cancellation);
        if (!outcome.IsOK)
        {
            return outcome.Error;
        }

        if (!outcome.Value.Succeeded)
        {
            attempt.Current = outcome.Value.Current;
            return null;
        }

        if (!request.IsDryRun)
        {
            attempt.IsStored = true;
            foreach (IWriteObserver observer in Observers)
            {
                await observer.SettleAsync(request, outcome.Value.Revision);
            }
        }

        return new WriteResult(new StoredObject(request.Kind, shown.Value, outcome.Value.Revision), admitted.Value)
        {
            Created = admitted.IsCreate,
            Deleted = attempt.Removes,
            SpecChanged = HasSpecChanged(admitted),
        };
    }

    private static bool HasSpecChanged(AdmissionRequest admitted) =>
        admitted.Before is not { } before
        || (admitted is { IsDelete: false, Write.Subresource: "" }
            && (!admitted.Write.Kind.Strategy.HasGeneration
                || admitted.Value.Metadata.Generation != before.Metadata.Generation));

    private static ObjectWrite WriteOf(WriteAttempt attempt, ReadOnlyMemory<byte> stored)
    {
        AdmissionRequest admitted = attempt.Admitted;
        ServedKind kind = admitted.Write.Kind;
        ReadOnlyMemory<byte> key = attempt.Current?.Key
            ?? ObjectKeys.Of(kind.Description, admitted.Value.Metadata.Namespace, admitted.Value.Metadata.Name);
        // A plain null would convert to empty memory, not to a missing value.
        ReadOnlyMemory<byte>? value = attempt.Removes ? default(ReadOnlyMemory<byte>?) : stored;
        return new ObjectWrite(key, attempt.Current?.ModRevision ?? default, value)
        {
            Guards = admitted.Guards,
            ExtraWrites = admitted.ExtraWrites,
            IsDryRun = admitted.Write.IsDryRun,
            TimeToLive = kind.Strategy.TimeToLive,
        };
    }
}
