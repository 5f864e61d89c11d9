using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections.Writes;

/// <summary>
/// Repeats a transaction after a conflict. The next attempt first queues for the keys that the last one has used, like
/// this program's other writes of them. Otherwise a busy key would make it fail for ever.
/// </summary>
internal sealed class TransactionRunner(IKeelsonStore store, int attemptsMax)
{
    public const int DefaultAttempts = 100;

    private const int PauseMillisecondsMax = 50;

    /// <summary>
    /// A callback may wait for a task that writes one of its keys. So it loses its place in the queues after this time
    /// plus three times the length of the first attempt, which has had no place and so has kept no write waiting.
    /// </summary>
    private static readonly TimeSpan TurnMin = TimeSpan.FromSeconds(1);

    public async ValueTask<TResult> RunAsync<TResult>(
        Func<CollectionTransaction, Task<TResult>> work, CancellationToken cancellation)
    {
        CallerContext.Leave();
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(attemptsMax);
        Bytes[] used = [];
        TimeSpan limit = TurnMin;
        TimeProvider clock = WriterTurns.ClockOf(store);
        for (int attempt = 1; ; attempt++)
        {
            var transaction = new CollectionTransaction(store, cancellation);
            var callback = new TransactionCallback(store);
            long began = clock.GetTimestamp();
            using (Turn? turn = used.Length == 0 ? null : await Turn.TakeAsync(store, used, cancellation))
            {
                try
                {
                    cancellation.ThrowIfCancellationRequested();
                    turn?.EndAfter(limit);
                    TResult result = await callback.RunAsync(work, transaction);
                    turn?.EndAfter(Timeout.InfiniteTimeSpan);
                    callback.RequireNoWriteTo(transaction.Prefixes);
                    bool mustQueue = attempt == 1 && attemptsMax > 1 && !callback.HasWritten
                        && transaction.Written.Any(key => KeyUpdateQueues.HasWaiters(store, key));
                    if (!mustQueue && await transaction.TryCommitAsync())
                    {
                        NoteInOuterCallbacks(transaction);
                        return result;
                    }
                }
                catch (Exception exception) when (transaction.IsStale && exception is not OperationCanceledException)
                {
                    // A read has failed in a way that the next attempt will not.
                }
                finally
                {
                    transaction.End();
                }
            }

            callback.RequireNoWriteTo(transaction.Prefixes);
            if (attempt == attemptsMax)
            {
                throw new TransactionConflictException(attempt);
            }

            used = [.. transaction.Written.Union(transaction.Read).Order(QueryRange.Ascending)];
            TimeSpan took = clock.GetElapsedTime(began);
            if (attempt == 1)
            {
                limit += 3 * took;
            }

            if (attempt > 2)
            {
                // The other writer is in another program, which must not keep step with this one.
                int pause = Random.Shared.Next(Math.Min(attempt, PauseMillisecondsMax));
                await Task.Delay(TimeSpan.FromMilliseconds(pause), clock, cancellation);
            }

            foreach (IndexSet set in attempt >= WriterTurns.Failures ? transaction.Indexes : [])
            {
                await set.Turns.AskAsync(took, cancellation);
            }
        }
    }

    /// <summary>A transaction may itself run in the callback of another.</summary>
    private void NoteInOuterCallbacks(CollectionTransaction committed)
    {
        foreach (Bytes key in TransactionCallback.IsRunning ? committed.Written : [])
        {
            TransactionCallback.NoteWrite(store, KeyRange.Single(key));
        }
    }

    /// <summary>The first place in the queues of some keys.</summary>
    private sealed class Turn : IDisposable
    {
        private readonly CancellationTokenSource _end = new();

        /// <param name="keys">Sorted, so that two transactions cannot wait for each other.</param>
        public static async ValueTask<Turn> TakeAsync(IKeelsonStore store, Bytes[] keys, CancellationToken cancellation)
        {
            var turn = new Turn();
            try
            {
                foreach (Bytes key in keys)
                {
                    KeyUpdateQueues.KeyTicket ticket = KeyUpdateQueues.Join(store, key);
                    turn._end.Token.Register(ticket.Dispose);
                    await ticket.WaitAsync(cancellation);
                }

                return turn;
            }
            catch
            {
                turn.Dispose();
                throw;
            }
        }

        public void EndAfter(TimeSpan time) => _end.CancelAfter(time);

        public void Dispose()
        {
            _end.Cancel();
            _end.Dispose();
        }
    }
}
