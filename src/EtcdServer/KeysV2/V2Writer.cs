using System.Threading.Channels;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// Makes this member's writes in one sequence: all that wait are computed together from the newest state and proposed
/// as one request, which is refused if another member has changed the tree meanwhile. Then they are computed again.
/// </summary>
internal sealed class V2Writer(V2Store keys, ServedStore store, V2Counts counts) : IDisposable
{
    private const int WaitingMax = 10_000;
    private const long WaitingBytesMax = 64 << 20;
    private const int BatchWritesMax = 500;

    /// <summary>
    /// With five members writing constantly, one loses this many races in a row once in 10⁹ writes.
    /// </summary>
    private const int AttemptsMax = 100;

    private readonly Channel<PendingWrite> _waiting = Channel.CreateBounded<PendingWrite>(WaitingMax);

    /// <summary>Only one request is in flight at a time, since a second one would only conflict with it.</summary>
    private readonly SemaphoreSlim _writeLock = new(1);

    private long _waitingBytes;

    /// <summary>Completes when the write is durable, or with the reason why it is not.</summary>
    public async Task<V2Result> WriteAsync(V2Request request, V2Permission permission)
    {
        var write = new PendingWrite(request, permission);
        StoreError refused = await store.AdmitAsync(write.StoredBytes);
        if (refused != StoreError.None)
        {
            return Refuse(refused);
        }

        if (Volatile.Read(ref _waitingBytes) > WaitingBytesMax || !_waiting.Writer.TryWrite(write))
        {
            return Refuse(StoreError.TooManyRequests);
        }

        Interlocked.Add(ref _waitingBytes, write.Bytes);
        return await write.Result;
    }

    /// <summary>
    /// Removes some of what has expired and frees some of what was deleted; false when nothing is left to do, or
    /// nothing can be done now.
    /// </summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public async Task<bool> SweepAsync()
    {
        await _writeLock.WaitAsync();
        try
        {
            WritePlan plan = keys.Plan(WritePlan.Sweep);
            return !plan.Changes.IsEmpty
                && await ProposeAsync(plan, default) is StoreError.None or StoreError.ConditionFailed;
        }
        finally
        {
            _writeLock.Release();
        }
    }

    /// <summary>Runs until the node stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            while (await _waiting.Reader.WaitToReadAsync(stopping))
            {
                await WriteAsync(Take());
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            _waiting.Writer.Complete();
            while (_waiting.Reader.TryRead(out PendingWrite? write))
            {
                write.Complete(Refuse(StoreError.Stopped));
            }
        }
    }

    public static V2Error Refuse(StoreError error) =>
        new(V2ErrorCode.RaftInternal, ErrorStatus.Of(error).Message ?? "");

    public void Dispose() => _writeLock.Dispose();

    private List<PendingWrite> Take()
    {
        List<PendingWrite> writes = [];
        long bytes = 0;
        while (writes.Count < BatchWritesMax && _waiting.Reader.TryPeek(out PendingWrite? next)
            && (writes.Count == 0 || next.Permission.Changed == writes[0].Permission.Changed))
        {
            bytes += next.Bytes;
            if (writes.Count > 0 && bytes > store.Options.RequestBytesMax / 2)
            {
                break;
            }

            _waiting.Reader.TryRead(out _);
            Interlocked.Add(ref _waitingBytes, -next.Bytes);
            writes.Add(next);
        }

        return writes;
    }

    private async Task WriteAsync(List<PendingWrite> writes)
    {
        IReadOnlyList<V2Result> results = [];
        StoreError error;
        await _writeLock.WaitAsync();
        try
        {
            (error, results) = await TryWriteAsync(
                [.. writes.Select(static write => write.Request)], writes[0].Permission);
        }
        catch (StoreException exception)
        {
            error = exception.Error;
        }
        catch (Exception exception)
        {
            // A bug or damage fails only these requests, not later ones.
            writes.ForEach(write => write.Fail(exception));
            return;
        }
        finally
        {
            _writeLock.Release();
        }

        if (error == StoreError.RequestTooLarge && writes.Count > 1)
        {
            // Together the writes are longer than was estimated; each may be short enough.
            int half = writes.Count / 2;
            await WriteAsync(writes[..half]);
            await WriteAsync(writes[half..]);
            return;
        }

        for (int index = 0; index < writes.Count; index++)
        {
            writes[index].Complete(error == StoreError.None ? results[index] : Refuse(error));
        }
    }

    private async Task<(StoreError Error, IReadOnlyList<V2Result> Results)> TryWriteAsync(
        V2Request[] requests, V2Permission permission)
    {
        bool isCurrent = store.Replica.IsCurrent;
        for (int attempt = 0; attempt < AttemptsMax; attempt++)
        {
            if (!permission.IsValid(store))
            {
                return (StoreError.ConditionFailed, []);
            }

            WritePlan plan = keys.Plan((settings, now) => WritePlan.Make(settings, requests, now));
            StoreError error = StoreError.None;
            if (!isCurrent && plan.Results.Any(static result => !result.IsOK))
            {
                // A refusal does not pass through the log, so its state must be confirmed as for a linearizable get.
                error = await store.ReadAsync();
                isCurrent = true;
            }
            else
            {
                error = plan.Changes.IsEmpty ? StoreError.None : await ProposeAsync(plan, permission.Conditions);
                if (error == StoreError.None)
                {
                    return (error, plan.Results);
                }
            }

            if (error is not (StoreError.None or StoreError.ConditionFailed))
            {
                return (error, []);
            }
        }

        return (StoreError.TooManyRequests, []);
    }

    private async Task<StoreError> ProposeAsync(WritePlan plan, ReadOnlyMemory<byte> conditions)
    {
        StoreError error =
            (await store.ProposeAsync(RequestKind.Conditional, plan.ToRequest(conditions.Span), null)).Error;
        counts.Expired(error == StoreError.None ? plan.Expired : 0);
        return error;
    }
}
