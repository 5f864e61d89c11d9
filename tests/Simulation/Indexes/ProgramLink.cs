using System.Text;
using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Store;
using Keelson.Store.Indexes.Layout;
using Keelson.Workshop;
using KeyValue = Keelson.Store.KeyValue;

namespace Keelson.Simulation.Indexes;

/// <summary>
/// One program's connection to the store. Requests and responses take their time, and some are lost. It has only the
/// calls that collections make.
/// </summary>
internal sealed class ProgramLink(IndexRun run) : IServerStore
{
    public Revision Revision => throw new NotSupportedException();

    public Revision CompactRevision => throw new NotSupportedException();

    public TimeProvider Time => run.Time;

    /// <summary>The program was killed, so nothing more of it arrives.</summary>
    public bool IsCut { get; set; }

    /// <summary>Its user has no right to write.</summary>
    public bool IsReadOnly { get; set; }

    /// <summary>For scenarios: what happens just before each request arrives.</summary>
    public Func<Task>? Arriving { get; set; }

    public async ValueTask<KeyValue?> GetAsync(Bytes key, CancellationToken cancellationToken = default) =>
        (await RangeAsync(KeyRange.Single(key), cancellationToken)).KeyValues is [var found] ? found : null;

    public ValueTask<RangeResult> RangeAsync(RangeQuery query, CancellationToken cancellationToken = default) =>
        CallAsync(() => run.Timeline.Read(query));

    public async ValueTask<DeleteResult> DeleteAsync(KeyRange keys, CancellationToken cancellationToken = default)
    {
        TransactionResult result = await TransactAsync(new() { Then = [Operation.Delete(keys)] }, cancellationToken);
        return new DeleteResult(result.Revision, result.Results[0].Count);
    }

    public ValueTask<TransactionResult> TransactAsync(
        Transaction transaction, CancellationToken cancellationToken = default)
    {
        var encoded = new ProtoBuffer();
        transaction.Write(encoded);
        TxnRequest request = TxnRequest.Parser.ParseFrom(encoded.Written);
        encoded.Release();
        return CallAsync(() => IsReadOnly && request.Success.Any(static each => each.RequestRange is null)
            ? throw new StoreException(StoreError.PermissionDenied)
            : run.Timeline.Execute(run.Fault == IndexFault.None ? request : Alter(request)));
    }

    public IAsyncEnumerable<WatchBatch> WatchAsync(
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        CancellationToken cancellation = default)
    {
        var watch = new SimulatedWatch(run.Timeline, keys, from!.Value, run.Fault, cancellation);
        options!.Progress!.Attach(watch.Flush);
        run.Watches.Add(watch);
        return watch;
    }

    public KeyValue? Get(Bytes key) => throw new NotSupportedException();

    public RangeResult Range(RangeQuery query) => throw new NotSupportedException();

    public ValueTask<PutResult> PutAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<ConditionalPutResult> CreateAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<ConditionalPutResult> UpdateAsync(
        Bytes key,
        Bytes value,
        Revision expectedRevision,
        PutOptions? options = null,
        CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask CompactAsync(
        Revision revision, bool physical = false, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<LeaseGrant> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask RevokeLeaseAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<bool> KeepLeaseAliveAsync(LeaseId id, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<TimeSpan> RenewAsync(LeaseId id, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public TimeSpan? GetLeaseTimeToLive(LeaseId id) => throw new NotSupportedException();

    public IReadOnlyList<LeaseId> ListLeases() => throw new NotSupportedException();

    /// <param name="kind">The first byte of that kind of key in docs/formats/index.md.</param>
    private static bool IsOfIndex(ByteString key, string kind) =>
        key.Span.StartsWith(Encoding.UTF8.GetBytes($"keelson/index/{PartHistory.Parts}\0{kind}"));

    private static bool IsOfItem(ByteString? key) =>
        key is not null && key.Span.StartsWith(Encoding.UTF8.GetBytes(PartHistory.Root));

    private async ValueTask<T> CallAsync<T>(Func<T> call)
    {
        if (Arriving is not null)
        {
            await Arriving();
        }

        await TravelAsync();
        T result = call();
        run.NoteCall();
        await TravelAsync();
        return result;
    }

    private async Task TravelAsync()
    {
        if (!await run.TravelAsync() || IsCut)
        {
            throw new StoreException(StoreError.TimedOut);
        }
    }

    /// <summary>Plants the run's fault.</summary>
    private TxnRequest Alter(TxnRequest request)
    {
        foreach (PutRequest put in request.Success.Select(static each => each.RequestPut).OfType<PutRequest>())
        {
            if (run.Fault == IndexFault.EntriesWithoutLease && IsOfIndex(put.Key, ":"))
            {
                put.Lease = 0;
            }
            else if (run.Fault == IndexFault.MarkRunsAhead && IsOfIndex(put.Key, "~m"))
            {
                put.Value = ByteString.CopyFromUtf8($"{run.Timeline.Revision}");
            }
            else if (run.Fault == IndexFault.MarkRunsAhead && IsOfIndex(put.Key, "%"))
            {
                var record = new KeyValue { Key = put.Key.ToByteArray(), Value = put.Value.ToByteArray() };
                ComparedBuild[] builds = ComparedBuild.Read(record);
                builds[0] = builds[0] with { Through = run.Timeline.Revision };
                put.Value = ByteString.CopyFrom(ComparedBuild.Encode(builds).Span);
            }
        }

        bool isRepair = !request.Success.Any(
            static each => IsOfItem(each.RequestPut?.Key ?? each.RequestDeleteRange?.Key));
        Compare[] kept =
        [
            .. request.Compare.Where(compare => run.Fault switch
            {
                IndexFault.RepairUnconditional => !isRepair || !IsOfItem(compare.Key),
                IndexFault.RangesNotGuarded => !IsOfIndex(compare.Key, ":"),
                IndexFault.SiblingsNotGuarded => !IsOfIndex(compare.Key, "^"),
                _ => true,
            }),
        ];
        request.Compare.Clear();
        request.Compare.AddRange(kept);
        return request;
    }
}
