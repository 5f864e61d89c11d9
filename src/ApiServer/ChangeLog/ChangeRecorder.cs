using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// Makes the record of a write. It is stored in the write's own transaction, so that no failure leaves a change without
/// its record, or a record without its change.
/// </summary>
internal sealed class ChangeRecorder(IKeyValueStore store, ObjectStorage storage, ChangeLogTrimmer trimmer)
{
    /// <summary>
    /// A larger record follows its write: together they could exceed the store's limit for a request.
    /// </summary>
    private const int JoinedBytesMax = 64 << 10;

    /// <summary>For the two keys without the object's name, and what the store adds to each.</summary>
    private const int OverheadBytes = 256;

    private long _lastTime;

    /// <summary>Null if the write is not recorded. Otherwise <see cref="WriteAsync"/> must follow.</summary>
    public PendingChange? Prepare(in ObjectWritten written, ObjectWrite write)
    {
        WriteRequest request = written.Request;
        bool removes = write.Value is null;
        if (!ChangeRules.IsRecorded(request, written.Value, removes))
        {
            return null;
        }

        ObjectStates? states = ReadStates(written, write.Value);
        if (states is not null && states.Before.Span.SequenceEqual(states.After.Span))
        {
            return null;
        }

        KindDescription kind = request.Kind.Description;
        var record = new ChangeRecord(
            ChangeRules.ActionOf(written, removes), ChangeRules.SourceOf(request), request.User.Name)
        {
            Manager = request.Manager ?? "",
            Kind = kind.Name,
            Subresource = request.Path?.Subresource ?? "",
        };
        if (states is not null && written.Value is Secret)
        {
            states = HiddenValues.Of(states);
        }

        if (states is not null && AssignedField.IsIn(written.Value))
        {
            states = Mark(states, written);
        }

        var changed = new ChangedObject(
            ChangedObject.ResourceOf(kind), written.Value.Metadata.Namespace, written.Value.Metadata.Name);
        ChangeRecord whole = states is null ? record : WithStates(record, states, write.Key.Span);
        return Fit(record, whole, changed, ChangeRules.IndexOf(written, removes));
    }

    /// <summary>Commits a write together with its record.</summary>
    public async ValueTask<ApiResult<WriteOutcome>> WriteAsync(
        PendingChange change, ObjectWrite write, Func<ObjectWrite, ValueTask<ApiResult<WriteOutcome>>> commit)
    {
        try
        {
            ApiResult<WriteOutcome> outcome = await commit(write with { Records = change.Puts });
            if (outcome.Value is { Succeeded: true } done)
            {
                await FinishAsync(change, done);
            }

            return outcome;
        }
        finally
        {
            trimmer.Release(change.Key.Bytes);
        }
    }

    private async ValueTask FinishAsync(PendingChange change, WriteOutcome outcome)
    {
        if (change.Puts.Count == 0 || outcome.LacksRecords)
        {
            trimmer.NoteMissing(change.Key);
        }
        else if (change.Later is { } whole)
        {
            var completion = new TxnCommand
            {
                Compares = [TxnCompare.ModRevisionIs(change.Key.OfRecord, outcome.Revision)],
                Success = [new TxnOperation.Put(new PutCommand(change.Key.OfRecord, whole))],
            };
            // The write has happened, even if its client has gone. If this fails, the record stays without its states.
            _ = await store.TxnAsync(completion, CancellationToken.None);
        }
    }

    /// <summary>Null if the stored value cannot be read, as when it is deleted for that reason.</summary>
    private static ObjectStates? ReadStates(in ObjectWritten written, ReadOnlyMemory<byte>? value)
    {
        try
        {
            ServedKind kind = written.Request.Kind;
            return written.Stored.IsEmpty && value is null ? null : new ObjectStates(
                ContentOf(kind, written.Stored.Span), ContentOf(kind, value.GetValueOrDefault().Span));
        }
        catch (Exception exception) when (exception is JsonException or ObjectFormatException)
        {
            return null;
        }
    }

    private static ObjectStates Mark(ObjectStates states, in ObjectWritten written)
    {
        KubernetesObject before = states.Before.IsEmpty || states.After.IsEmpty
            ? written.Value
            : written.Request.Kind.Codec.Decode(written.Stored.Span, default);
        return new ObjectStates(
            AssignedField.Mark(states.Before, before), AssignedField.Mark(states.After, written.Value));
    }

    /// <summary>A built-in object may be stored as protobuf, or without today's defaults.</summary>
    private static byte[] ContentOf(ServedKind kind, ReadOnlySpan<byte> stored)
    {
        if (stored.IsEmpty)
        {
            return [];
        }

        bool isCurrent = kind.Description.Custom is not null || kind.Codec.IsOwn(stored);
        return RecordedContent.Of(
            isCurrent ? stored : StorageCodec.Encode(kind.Codec.Decode(stored, default)).Span, kind.Description);
    }

    private ChangeRecord WithStates(ChangeRecord record, ObjectStates states, ReadOnlySpan<byte> key)
    {
        byte[] plain = states.Encode();
        return storage.Transformer is not { } transformer || !transformer.AppliesTo(key, plain)
            ? record with { States = plain }
            : transformer.Encrypt(key, plain) is { Error: null } encrypted
                ? record with { States = encrypted.Value, EncryptedAs = Encoding.UTF8.GetString(key) }
                : record;
    }

    /// <summary>Takes the whole record if the budget has room for it, or else the one without states.</summary>
    private PendingChange Fit(ChangeRecord bare, ChangeRecord whole, ChangedObject changed, ChangeSource index)
    {
        long keyBytes = OverheadBytes
            + (2 * (changed.Resource.Length + changed.Namespace.Length + changed.Name.Length));
        byte[] value = whole.Encode();
        if (!trimmer.TryReserve(index, keyBytes + value.Length, mayUseLast: false)
            && !trimmer.TryReserve(index, keyBytes + (value = bare.Encode()).Length, mayUseLast: true))
        {
            return new PendingChange(new ChangeKey(index, NextTime(), 0, changed), []);
        }

        var key = new ChangeKey(index, NextTime(), keyBytes + value.Length, changed);
        bool joins = value.Length <= JoinedBytesMax;
        return new PendingChange(key, [new(key.OfRecord, joins ? value : bare.Encode()), new(key.InIndex, default)])
        {
            Later = joins ? null : value,
        };
    }

    /// <summary>No two changes of this server get the same time, even if its clock stands or is set back.</summary>
    private long NextTime()
    {
        long now = ChangeKey.TimeOf(storage.Time.GetUtcNow());
        while (true)
        {
            long last = Volatile.Read(ref _lastTime);
            // After a large step back, the clock is trusted again.
            long next = last - now is >= 0 and < TimeSpan.MicrosecondsPerMinute ? last + 1 : now;
            if (Interlocked.CompareExchange(ref _lastTime, next, last) == last)
            {
                return next;
            }
        }
    }
}
