using System.Collections.Immutable;

namespace Keelson.Store.Collections.Writes;

/// <summary>
/// Notes the collections to which a transaction's callback writes directly. Such a write takes effect at once, and
/// each attempt would repeat it. If it changes what the transaction has read, it even causes those attempts.
/// </summary>
/// <remarks>
/// The write itself is never refused: it may come from a task that nobody awaits, which would hide the exception.
/// </remarks>
internal sealed class TransactionCallback(IKeelsonStore store)
{
    private static readonly AsyncLocal<TransactionCallback?> Current = new();

    private readonly IKeelsonStore _store = store;
    private ImmutableHashSet<Bytes> _written = [];

    /// <summary>Tasks that the callback has started keep this object, and may run for ever.</summary>
    private volatile bool _hasReturned;

    public bool HasWritten => !_written.IsEmpty;

    /// <summary>The callback from which the current code was called; null if it is outside the store's.</summary>
    public static TransactionCallback? Find(IKeelsonStore store) =>
        Current.Value is { _hasReturned: false } callback && callback._store == store ? callback : null;

    public void NoteWrites(params IEnumerable<Bytes> prefixes) =>
        ImmutableInterlocked.Update(ref _written, static (written, more) => written.Union(more), prefixes);

    public async ValueTask<TResult> RunAsync<TResult>(
        Func<CollectionTransaction, Task<TResult>> work, CollectionTransaction transaction)
    {
        Current.Value = this;
        try
        {
            return await work(transaction);
        }
        finally
        {
            _hasReturned = true;
        }
    }

    /// <param name="used">The prefixes of the transaction's own collections.</param>
    /// <exception cref="InvalidOperationException">The callback has written to one of them directly.</exception>
    public void RequireRepeatable(IReadOnlySet<Bytes> used)
    {
        if (_written.Where(used.Contains).ToArray() is [var prefix, ..])
        {
            throw new InvalidOperationException(
                $"expected a transaction's callback to change {prefix} only through its parameter, found a direct "
                + "write. That write has taken effect. The transaction has not, because it needs another attempt, "
                + "which would repeat the write. Use tx.Put, tx.Create or tx.Delete");
        }
    }
}
