using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Remote.Calls;
using Keelson.Store;
using Keelson.Store.Collections.Writes;
using Keelson.Store.Host.Threads;
using Keelson.Store.Requests;

namespace Keelson.Remote;

/// <summary>
/// A store that servers hold: <c>keelson store</c>, or etcd. It connects when a call needs it, and turns to another
/// server when one fails. All methods are thread-safe, and a program needs only one instance.
/// </summary>
/// <remarks>
/// No read is local. The synchronous methods and the two properties ask a server too, and block until it responds. A
/// write whose response was lost is not repeated: it ends with <see cref="StoreError.TimedOut"/>, and may have taken
/// place.
/// </remarks>
/// <example><code>
/// using var store = new RemoteStore(new RemoteStoreOptions { Endpoints = [new("http://127.0.0.1:2379")] });
/// await store.PutAsync("greeting", "hello");
/// </code></example>
public sealed partial class RemoteStore : IServerStore, IDisposable, IAsyncDisposable
{
    private const int DeletedField = 2;

    private readonly RemoteServers _servers;

    /// <exception cref="ArgumentException">Some options do not fit together.</exception>
    /// <exception cref="IOException">A file with certificates cannot be read.</exception>
    public RemoteStore(RemoteStoreOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.FindError() is { } error)
        {
            throw new ArgumentException(error, nameof(options));
        }

        // A wrong file is reported now, and not as a timeout of the first call.
        new ServerDialer(options).ReadTls();
        _servers = new RemoteServers(options);
    }

    /// <inheritdoc/>
    public async ValueTask<PutResult> PutAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default)
    {
        TransactionCallback.NoteWrite(this, KeyRange.Single(key));
        await CallerThread.LeaveAsync();
        var request = new ProtoBuffer();
        RequestEncoder.Put(request, key, value, options);
        byte[] response = await WriteAsync(RemoteMethods.Put, request, cancellationToken);
        return new PutResult(RemoteMessages.RevisionOf(response), ResponseDecoder.Previous(response));
    }

    /// <inheritdoc/>
    public ValueTask<ConditionalPutResult> CreateAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        UpdateAsync(key, value, expectedRevision: 0, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<ConditionalPutResult> UpdateAsync(
        Bytes key,
        Bytes value,
        Revision expectedRevision,
        PutOptions? options = null,
        CancellationToken cancellationToken = default) =>
        this.PutWhenAsync(
            Condition.Unchanged(key, expectedRevision), key, Operation.Put(key, value, options), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<DeleteResult> DeleteAsync(KeyRange keys, CancellationToken cancellationToken = default)
    {
        TransactionCallback.NoteWrite(this, keys);
        await CallerThread.LeaveAsync();
        var request = new ProtoBuffer();
        RequestEncoder.DeleteRange(request, keys);
        byte[] response = await WriteAsync(RemoteMethods.DeleteRange, request, cancellationToken);
        return new DeleteResult(RemoteMessages.RevisionOf(response), ResponseDecoder.Number(response, DeletedField));
    }

    /// <inheritdoc/>
    public async ValueTask<TransactionResult> TransactAsync(
        Transaction transaction, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        ArgumentNullException.ThrowIfNull(transaction);
        if (transaction is { Then.Count: 0, Otherwise.Count: 0 })
        {
            return transaction.When.Count == 0
                ? new TransactionResult(await ReadRevisionAsync(cancellationToken), Succeeded: true, [])
                : await CompareAsync(transaction.When, cancellationToken);
        }

        var request = new ProtoBuffer();
        transaction.Write(request);
        byte[] response = RequestValidator.IsReadOnly(new TxnRequest(request.Written))
            ? await RepeatAsync(RemoteMethods.Txn, request, cancellationToken)
            : await WriteAsync(RemoteMethods.Txn, request, cancellationToken);
        return ResponseDecoder.Txn(response, RemoteMessages.RevisionOf(response), transaction.Then.Count);
    }

    /// <inheritdoc/>
    public async ValueTask CompactAsync(
        Revision revision, bool physical = false, CancellationToken cancellationToken = default)
    {
        if (RetentionLoop.IsCaller)
        {
            // A host's retention is for a store of its own. The servers have theirs.
            return;
        }

        await CallerThread.LeaveAsync();
        var request = new ProtoBuffer();
        RequestEncoder.Compaction(request, revision.Value, physical);
        await WriteAsync(RemoteMethods.Compact, request, cancellationToken);
    }

    /// <summary>Closes the connections. Calls and watches in progress end with Stopped.</summary>
    public void Dispose() => _servers.Dispose();

    /// <inheritdoc cref="Dispose"/>
    public ValueTask DisposeAsync()
    {
        Dispose();
        return default;
    }

    /// <summary>
    /// A server evaluates a transaction without operations on its own copy, which may be behind (etcd 3.5,
    /// v3_server.go: isTxnSerializable). A nested one, though empty, takes it through the log.
    /// </summary>
    private async ValueTask<TransactionResult> CompareAsync(
        IReadOnlyList<Condition> conditions, CancellationToken cancellation)
    {
        var request = new ProtoBuffer();
        new Transaction { When = conditions, Then = [Operation.Nested(new Transaction())] }.Write(request);
        byte[] response = await RepeatAsync(RemoteMethods.Txn, request, cancellation);
        return ResponseDecoder.Txn(response, RemoteMessages.RevisionOf(response)) with { Results = [] };
    }

    /// <summary>Makes a call that may be executed more than once.</summary>
    private ValueTask<byte[]> RepeatAsync(RemoteMethod method, ProtoBuffer request, CancellationToken cancellation) =>
        _servers.CallAsync(new RemoteCall(method, request.Finish(), IsRepeatable: true), cancellation);

    private ValueTask<byte[]> WriteAsync(RemoteMethod method, ProtoBuffer request, CancellationToken cancellation)
    {
        var call = new RemoteCall(method, request.Finish(), IsRepeatable: false);
        return _watchesBegun.IsCompleted
            ? _servers.CallAsync(call, cancellation)
            : WriteAfterWatchesAsync(call, cancellation);
    }
}
