using Keelson.ApiServer.Admission;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Registry;

/// <summary>Stores a prepared object, in one transaction with what the plugins require and add.</summary>
internal sealed class WriteCommit(ObjectStorage storage)
{
    /// <summary>Null if objects are stored without claims.</summary>
    public IClaimWriter? Claims { get; set; }

    /// <summary>Null if no change log is kept.</summary>
    public ChangeRecorder? Recorder { get; set; }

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

        ApiResult<WriteOutcome> outcome = attempt.MarksFirst && !request.IsDryRun
            ? await MarkAndRemoveAsync(attempt, stored)
            : await StoreAsync(attempt, WriteOf(attempt, stored), stored.Length);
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

        // An update that removes the last finalizer is never stored, so it has no version of its own.
        Revision revision =
            attempt.Removes && !admitted.IsDelete ? attempt.Current!.ModRevision : outcome.Value.Revision;
        return new WriteResult(new StoredObject(request.Kind, shown.Value, revision), admitted.Value)
        {
            Created = admitted.IsCreate,
            Deleted = attempt.Removes,
        };
    }

    private async ValueTask<ApiResult<WriteOutcome>> StoreAsync(WriteAttempt attempt, ObjectWrite write, int bytes)
    {
        CancellationToken cancellation = attempt.Admitted.Write.Cancellation;
        return await storage.HasRoomAsync(FullStoreRules.LimitOf(attempt, bytes), cancellation)
            ? await RecordAndWriteAsync(attempt, write)
            : await storage.RefuseAsync(write, FullStoreRules.Refusal, cancellation);
    }

    private ValueTask<ApiResult<WriteOutcome>> RecordAndWriteAsync(WriteAttempt attempt, ObjectWrite write)
    {
        AdmissionRequest admitted = attempt.Admitted;
        var written =
            new ObjectWritten(admitted.Write, admitted.Value, attempt.Current?.Value ?? default, admitted.IsDelete);
        return Recorder?.Prepare(written, write) is { } change
            ? Recorder.WriteAsync(change, write, recorded => WriteAsync(recorded, admitted))
            : WriteAsync(write, admitted);
    }

    private ValueTask<ApiResult<WriteOutcome>> WriteAsync(ObjectWrite write, AdmissionRequest admitted) =>
        Claims?.WriteAsync(write, admitted) ?? storage.WriteAsync(write, admitted.Write.Cancellation);

    /// <summary>apiserver, pkg/registry/generic/registry/store.go: updateForGracefulDeletionAndFinalizers.</summary>
    private async ValueTask<ApiResult<WriteOutcome>> MarkAndRemoveAsync(
        WriteAttempt attempt, ReadOnlyMemory<byte> stored)
    {
        ObjectWrite removal = WriteOf(attempt, stored);
        ApiResult<WriteOutcome> marked = await storage.WriteAsync(
            removal with { Value = stored, ExtraWrites = [] }, attempt.Admitted.Write.Cancellation);
        if (!marked.IsOK)
        {
            // A full store takes no mark, but must still let go of the object.
            return await StoreAsync(attempt, removal, stored.Length);
        }

        ApiResult<WriteOutcome> removed = marked.Value.Succeeded
            ? await StoreAsync(attempt, removal with { Expected = marked.Value.Revision }, stored.Length)
            : marked;
        // Whoever saw the mark may have removed the object first.
        return removed is { IsOK: true, Value: { Succeeded: false, Current: null } } ? marked : removed;
    }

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
