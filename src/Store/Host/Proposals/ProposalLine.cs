using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Proposals;

/// <summary>
/// Calls inside a program for which the queue has no room. A server refuses them, and its clients slow down. Here they
/// wait for their turn, as with other stores inside programs: what waits is the program's own memory, and whoever puts
/// ten thousand keys at once should not have to count them.
/// </summary>
/// <param name="timeoutMilliseconds">After which time they are refused all the same.</param>
internal sealed class ProposalLine(long timeoutMilliseconds)
{
    /// <summary>A batch takes about as long, and then there is room for thousands.</summary>
    private const int PauseMilliseconds = 1;

    private static readonly RequestOutcome Refused = new(StoreError.TooManyRequests, default, default);

    private readonly TimeSpan _turnMax = timeoutMilliseconds == ProposalTimeout.Forever
        ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromMilliseconds(timeoutMilliseconds);

    private readonly WaitingLine _line = new();

    /// <summary>Whether nobody waits. Otherwise a new call stands behind those who do.</summary>
    public bool IsEmpty => _line.IsEmpty;

    /// <summary>Proposes until there is room, and then lets the next one in.</summary>
    /// <exception cref="OperationCanceledException">Nothing was proposed.</exception>
    public ValueTask<RequestOutcome> ProposeAsync(Func<ValueTask<RequestOutcome>> propose, StoreCaller caller) =>
        caller.Waits ? ValueTask.FromResult(Propose(propose)) : ProposeAsync(propose, caller.Cancellation);

    private async ValueTask<RequestOutcome> ProposeAsync(
        Func<ValueTask<RequestOutcome>> propose, CancellationToken cancellationToken)
    {
        Task<RequestOutcome> proposed;
        try
        {
            using WaitingLine.Place place = _line.Join();
            await place.Turn.WaitAsync(_turnMax, cancellationToken);
            long began = Environment.TickCount64;
            proposed = propose().AsTask();
            while (proposed.IsCompletedSuccessfully && IsRefused(await proposed, began))
            {
                await Task.Delay(PauseMilliseconds, cancellationToken);
                proposed = propose().AsTask();
            }
        }
        catch (TimeoutException)
        {
            return Refused;
        }

        return await proposed;
    }

    /// <summary>A thread that waits has no turn: that may come on one of the pool, which has none left.</summary>
    private RequestOutcome Propose(Func<ValueTask<RequestOutcome>> propose)
    {
        long began = Environment.TickCount64;
        RequestOutcome outcome = CallerThread.Wait(propose());
        while (IsRefused(outcome, began))
        {
            Thread.Sleep(PauseMilliseconds);
            outcome = CallerThread.Wait(propose());
        }

        return outcome;
    }

    private bool IsRefused(RequestOutcome outcome, long began) =>
        outcome.Error == StoreError.TooManyRequests && Environment.TickCount64 - began < timeoutMilliseconds;
}
