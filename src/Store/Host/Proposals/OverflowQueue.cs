using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Proposals;

/// <summary>
/// Holds embedded calls that find the proposal queue full. A server refuses such calls, and its clients slow down. Here
/// they wait in order, as in other embedded stores: the waiting requests are the program's own memory, and a program
/// that puts ten thousand keys at once should not have to throttle itself.
/// </summary>
/// <param name="timeoutMilliseconds">A call that has waited this long is refused after all.</param>
internal sealed class OverflowQueue(long timeoutMilliseconds)
{
    /// <summary>A batch takes about this long, and then frees capacity for thousands of requests.</summary>
    private const int RetryMilliseconds = 1;

    private static readonly RequestOutcome Refused = new(StoreError.TooManyRequests, default, default);

    private readonly TimeSpan _waitTimeout = timeoutMilliseconds == ProposalTimeout.Forever
        ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromMilliseconds(timeoutMilliseconds);

    private readonly FifoLock _waiters = new();

    /// <summary>Whether no call waits. Otherwise a new call queues behind the waiting ones.</summary>
    public bool IsEmpty => _waiters.IsEmpty;

    /// <summary>Retries until the proposal queue has capacity, and then admits the next waiting call.</summary>
    /// <exception cref="OperationCanceledException">Nothing was proposed.</exception>
    public ValueTask<RequestOutcome> ProposeAsync(Func<ValueTask<RequestOutcome>> propose, StoreCaller caller) =>
        caller.Waits ? ValueTask.FromResult(Propose(propose)) : ProposeAsync(propose, caller.Cancellation);

    private async ValueTask<RequestOutcome> ProposeAsync(
        Func<ValueTask<RequestOutcome>> propose, CancellationToken cancellationToken)
    {
        Task<RequestOutcome> proposed;
        try
        {
            using FifoLock.LockTicket ticket = _waiters.Join();
            await ticket.Turn.WaitAsync(_waitTimeout, cancellationToken);
            long began = Environment.TickCount64;
            proposed = propose().AsTask();
            while (proposed.IsCompletedSuccessfully && IsRefused(await proposed, began))
            {
                await Task.Delay(RetryMilliseconds, cancellationToken);
                proposed = propose().AsTask();
            }
        }
        catch (TimeoutException)
        {
            return Refused;
        }

        return await proposed;
    }

    /// <summary>A blocking caller does not queue: it would be woken on a pool thread, and none may be free.</summary>
    private RequestOutcome Propose(Func<ValueTask<RequestOutcome>> propose)
    {
        long began = Environment.TickCount64;
        RequestOutcome outcome = CallerThread.Wait(propose());
        while (IsRefused(outcome, began))
        {
            Thread.Sleep(RetryMilliseconds);
            outcome = CallerThread.Wait(propose());
        }

        return outcome;
    }

    private bool IsRefused(RequestOutcome outcome, long began) =>
        outcome.Error == StoreError.TooManyRequests && Environment.TickCount64 - began < timeoutMilliseconds;
}
