using Keelson.Base;
using Keelson.Store;
using Keelson.Store.Host.Proposals;

namespace Keelson.SignalR;

/// <summary>
/// Writes this instance's messages to the store in the order of their calls. All that come during one write go into the
/// next. A batch is finished when this instance's own clients have got it.
/// </summary>
/// <param name="mayBegin">Completes when this instance reads, since it is asked questions once it has a key.</param>
internal sealed class BackplaneWriter(
    BackplaneContext context, InstanceKey key, LocalTurns turns, ReadProgress progress, Task mayBegin)
{
    /// <summary>Well below a server's limit for a request. A larger message is a batch of its own.</summary>
    private const int BatchBytesMax = 256 << 10;

    private readonly Lock _gate = new();
    private readonly Queue<WaitingBatch> _waiting = [];
    private readonly SpaceGuard _space =
        new(context.Store, context.Time, (_, shortage) => context.Logger.NoRoomForMessages(context.Hub, shortage));

    /// <summary>The newest batch, while it takes more messages.</summary>
    private WaitingBatch? _open;

    private Task _last = Task.CompletedTask;
    private long _bytes;
    private long _batches;
    private bool _isWriting;

    /// <summary>Completes when all that was sent so far is written, or has failed.</summary>
    public Task Flushed => Volatile.Read(ref _last);

    /// <summary>Queues a message before it returns.</summary>
    /// <param name="message">Null only to write the instance's key.</param>
    /// <returns>Completes when the store has the message.</returns>
    /// <exception cref="StoreException">TooManyRequests: the queue is full.</exception>
    public Task Enqueue(BackplaneMessage? message)
    {
        byte[] bytes = message is null ? [] : BackplaneCodec.Encode(message);
        lock (_gate)
        {
            if (_bytes > 0 && _bytes + bytes.Length > context.Options.QueueBytesMax)
            {
                throw new StoreException(StoreError.TooManyRequests, new IOException(
                    $"expected at most {context.Options.QueueBytesMax} bytes of messages that wait for the store, "
                    + $"found {_bytes + bytes.Length}: await the sends, or raise QueueBytesMax"));
            }

            if (_open is null || _open.Bytes + bytes.Length > BatchBytesMax)
            {
                _waiting.Enqueue(_open = new WaitingBatch());
                _last = _open.Written.Task;
            }

            _bytes += bytes.Length;
            if (!_isWriting)
            {
                _isWriting = true;
                BackplaneContext.Start(WriteAllAsync);
            }

            return _open.Add(message, bytes);
        }
    }

    /// <summary>Sends a message that has no caller to report a failure to, until the store has it.</summary>
    /// <param name="message">It does no harm if it arrives twice.</param>
    /// <param name="instead">Sent in its place if the store refuses it for good.</param>
    public async Task InsistAsync(BackplaneMessage? message, BackplaneMessage? instead = null)
    {
        while (!context.Stopping.IsCancellationRequested)
        {
            try
            {
                await Enqueue(message);
                return;
            }
            catch (StoreException exception) when (!exception.IsTransient && instead is not null)
            {
                (message, instead) = (instead, null);
            }
            catch (Exception)
            {
                // A failed write has been logged, and a full queue passes.
                await Task.WhenAny(Task.Delay(RetryDelays.AfterFailure, context.Time, context.Stopping));
            }
        }
    }

    private async Task WriteAllAsync()
    {
        while (Take() is { } batch)
        {
            using var timeout = new CancellationTokenSource(BackplaneContext.Patience, context.Time);
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, context.Stopping);
            try
            {
                await mayBegin.WaitAsync(ending.Token);
                await PassOnAsync(batch, ending.Token);
                Finish(batch, failure: null);
            }
            catch (Exception) when (ending.IsCancellationRequested)
            {
                // The batches behind it fail too. Otherwise each would wait as long again. They are all taken before
                // the first one fails, so that a message that is sent in reaction to the failure gets its own attempt.
                StoreError error = timeout.IsCancellationRequested ? StoreError.TimedOut : StoreError.Stopped;
                foreach (WaitingBatch failed in TakeAll().Prepend(batch))
                {
                    Finish(failed, new StoreException(error));
                }
            }
            catch (Exception exception)
            {
                Finish(batch, exception);
            }
        }
    }

    private async Task PassOnAsync(WaitingBatch batch, CancellationToken cancellation)
    {
        using SpaceClaim claim = await AdmitAsync(batch, cancellation);
        if (batch.NeedsWrite)
        {
            await WriteAsync(batch, 0, batch.Items.Count, cancellation);
            await progress.ReachAsync(key.Written, cancellation);
        }
        else if (batch.Turns.Any())
        {
            await progress.CatchUpAsync(cancellation);
        }
    }

    /// <summary>Refuses the program's calls if they would take the space that its own writes need.</summary>
    private async Task<SpaceClaim> AdmitAsync(WaitingBatch batch, CancellationToken cancellation)
    {
        int[] calls = batch.FindCalls();
        SpaceClaim claim = calls is [] ? default : await ClaimAsync(batch.Bytes, cancellation);
        if (claim.Shortage is { } shortage)
        {
            Array.ForEach(calls, call => batch.Refuse(call, StoreException.Because(StoreError.NoSpace, shortage)));
        }

        return claim;
    }

    private async Task<SpaceClaim> ClaimAsync(long bytes, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await _space.ClaimAsync(SpaceUse.Messages, bytes, new StoreCaller(cancellation));
            }
            catch (StoreException exception) when (exception.IsTransient)
            {
                await Task.Delay(RetryDelays.UntilReady, context.Time, cancellation);
            }
        }
    }

    /// <summary>A store with a lower limit gets halves, so that only a message that is too large alone fails.</summary>
    private async Task WriteAsync(WaitingBatch batch, int first, int count, CancellationToken cancellation)
    {
        try
        {
            IEnumerable<byte[]> messages = batch.Items.GetRange(first, count).Select(static item => item.Bytes);
            await key.WriteAsync(BackplaneCodec.EncodeBatch(++_batches, messages), cancellation);
            batch.WrittenCount = first + count;
        }
        catch (StoreException refusal) when (refusal.Error == StoreError.RequestTooLarge && count > 1)
        {
            await WriteAsync(batch, first, count / 2, cancellation);
            await WriteAsync(batch, first + (count / 2), count - (count / 2), cancellation);
        }
        catch (StoreException refusal) when (refusal.Error == StoreError.RequestTooLarge)
        {
            context.Logger.BatchNotWritten(refusal, 1, context.Hub);
            batch.Refuse(first, refusal);
        }
    }

    /// <summary>Null if nothing waits. The next message then starts the loop again.</summary>
    private WaitingBatch? Take()
    {
        lock (_gate)
        {
            _isWriting = _waiting.TryDequeue(out WaitingBatch? batch);
            if (batch == _open)
            {
                _open = null;
            }

            return batch;
        }
    }

    private WaitingBatch[] TakeAll()
    {
        lock (_gate)
        {
            WaitingBatch[] all = [.. _waiting];
            _waiting.Clear();
            _open = null;
            return all;
        }
    }

    private void Finish(WaitingBatch batch, Exception? failure)
    {
        lock (_gate)
        {
            _bytes -= batch.Bytes;
        }

        // Turns that the watch has not brought are taken now: they need no store.
        foreach (BackplaneMessage.Turn turn in batch.Turns)
        {
            turns.Take(turn);
        }

        if (failure is null)
        {
            batch.Written.SetResult();
            return;
        }

        int unwritten = batch.Items.Skip(batch.WrittenCount)
            .Count(static item => item is { Message: not BackplaneMessage.Turn, Bytes.Length: > 0 });
        if (unwritten > 0 || !context.Stopping.IsCancellationRequested)
        {
            context.Logger.BatchNotWritten(failure, unwritten, context.Hub);
        }

        batch.Written.SetException(failure);
    }
}
