using System.Runtime.CompilerServices;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Host.Local;
using Keelson.Store.Host.Threads;
using Keelson.Store.Requests;
using Keelson.Store.Watch;

namespace Keelson.Tools.Keys.Sources;

/// <summary>
/// The store of a running program, as far as the commands need it, for one call at a time. It encodes requests as a
/// remote store does, so every option of a range reaches the program.
/// </summary>
internal sealed class ProgramStore(ProgramConnection connection, string directory) : IKeelsonStore
{
    private const int IdField = 2;
    private const int TtlField = 3;
    private const int StartRevisionField = 3;

    public Revision Revision => CallerThread.Wait(GreetAsync()).Revision;

    public Revision CompactRevision => CallerThread.Wait(GreetAsync()).CompactRevision;

    public async ValueTask<KeyValue?> GetAsync(Bytes key, CancellationToken cancellationToken = default) =>
        (await RangeAsync(KeyRange.Single(key), cancellationToken)).KeyValues is [var found] ? found : null;

    public async ValueTask<RangeResult> RangeAsync(RangeQuery query, CancellationToken cancellationToken = default)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Range(request, query);
        ReadOnlyMemory<byte> response = await connection.CallAsync(LocalMessage.Range, request, cancellationToken);
        return ResponseDecoder.Range(response.Span, LocalChannel.RevisionOf(response.Span));
    }

    public async ValueTask<TransactionResult> TransactAsync(
        Transaction transaction, CancellationToken cancellationToken = default)
    {
        var request = new ProtoBuffer();
        transaction.Write(request);
        ReadOnlyMemory<byte> response = await connection.CallAsync(LocalMessage.Txn, request, cancellationToken);
        return ResponseDecoder.Txn(response.Span, LocalChannel.RevisionOf(response.Span));
    }

    public async ValueTask<LeaseGrant> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id = default, CancellationToken cancellationToken = default)
    {
        var request = new ProtoBuffer();
        RequestEncoder.LeaseGrant(request, id, (long)Math.Ceiling(timeToLive.TotalSeconds));
        ReadOnlyMemory<byte> response = await connection.CallAsync(LocalMessage.LeaseGrant, request, cancellationToken);
        return new LeaseGrant(
            ResponseDecoder.Number(response.Span, IdField),
            TimeSpan.FromSeconds(ResponseDecoder.Number(response.Span, TtlField)));
    }

    public async ValueTask<TimeSpan?> GetLeaseTimeToLiveAsync(LeaseId id, CancellationToken cancellationToken = default)
    {
        var request = new ProtoBuffer();
        RequestEncoder.LeaseId(request, id);
        ReadOnlyMemory<byte> response =
            await connection.CallAsync(LocalMessage.LeaseTimeToLive, request, cancellationToken);
        long seconds = ResponseDecoder.Number(response.Span, TtlField);
        return seconds < 0 ? null : TimeSpan.FromSeconds(seconds);
    }

    /// <summary>Takes the connection for good. A large revision comes in several batches.</summary>
    public async IAsyncEnumerable<WatchBatch> WatchAsync(
        KeyRange keys,
        Revision? from = null,
        WatchChangesOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Keys(request, keys.Start.Span, keys.End.Span);
        request.Int64(StartRevisionField, from?.Value ?? 0);
        ReadOnlyMemory<byte> response = await connection.CallAsync(LocalMessage.Watch, request, cancellation);
        while (true)
        {
            yield return Decode(new WatchPart(response, LocalChannel.RevisionOf(response.Span)));
            response = await connection.ReadAsync(cancellation);
        }
    }

    public static WatchBatch Decode(WatchPart part) =>
        WatchBatch.Decode(new WatchItem.Events(WatchId: 0, part.Covered, part.Covered) { Encoded = part.Events });

    public KeyValue? Get(Bytes key) => CallerThread.Wait(GetAsync(key));

    public RangeResult Range(RangeQuery query) => CallerThread.Wait(RangeAsync(query));

    public TimeSpan? GetLeaseTimeToLive(LeaseId id) => CallerThread.Wait(GetLeaseTimeToLiveAsync(id));

    ValueTask<PutResult> IKeelsonStore.PutAsync(
        Bytes key, Bytes value, PutOptions? options, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    ValueTask<ConditionalPutResult> IKeelsonStore.CreateAsync(
        Bytes key, Bytes value, PutOptions? options, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    ValueTask<ConditionalPutResult> IKeelsonStore.UpdateAsync(
        Bytes key, Bytes value, Revision expectedRevision, PutOptions? options, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    ValueTask<DeleteResult> IKeelsonStore.DeleteAsync(KeyRange keys, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    ValueTask IKeelsonStore.CompactAsync(Revision revision, bool physical, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    ValueTask IKeelsonStore.RevokeLeaseAsync(LeaseId id, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    ValueTask<bool> IKeelsonStore.KeepLeaseAliveAsync(LeaseId id, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    IReadOnlyList<LeaseId> IKeelsonStore.ListLeases() => throw new NotSupportedException();

    /// <summary>On a new connection, since a watch may have taken the first.</summary>
    private async ValueTask<LocalHello> GreetAsync()
    {
        using ProgramConnection? other = await ProgramConnection.OpenAsync(directory, CancellationToken.None);
        return other?.Hello ?? throw new StoreException(StoreError.Stopped);
    }
}
