using System.Collections.Immutable;

namespace Keelson.Store.Collections.Writes;

/// <summary>
/// Notes the keys to which a transaction's callback writes directly. Such a write takes effect at once. It does not
/// depend on what the transaction has read, and each further attempt would repeat it.
/// </summary>
/// <remarks>
/// The write itself is never refused: it may come from a task that nobody awaits, which would hide the exception.
/// </remarks>
internal sealed class TransactionCallback(IKeelsonStore store)
{
    private static readonly AsyncLocal<TransactionCallback?> Current = new();

    private readonly IKeelsonStore _store = store;
    private ImmutableHashSet<KeyRange> _written = [];

    /// <summary>The callback from which this one's transaction was started.</summary>
    private TransactionCallback? _outer;

    /// <summary>Tasks that the callback has started keep this object, and may run for ever.</summary>
    private volatile bool _hasReturned;

    /// <summary>Whether the current code was called from a callback.</summary>
    public static bool IsRunning => Current.Value is not null;

    public bool HasWritten => !_written.IsEmpty;

    public static void NoteWrite(IKeelsonStore store, KeyRange keys)
    {
        for (TransactionCallback? each = Current.Value; each is not null; each = each._outer)
        {
            if (!each._hasReturned && each._store == store)
            {
                ImmutableInterlocked.Update(ref each._written, static (written, more) => written.Add(more), keys);
            }
        }
    }

    public async ValueTask<TResult> RunAsync<TResult>(
        Func<CollectionTransaction, Task<TResult>> work, CollectionTransaction transaction)
    {
        // A chain of tasks that each start the next must not keep all earlier callbacks alive.
        _outer = Current.Value is { _hasReturned: false } running ? running : null;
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
    public void RequireNoWriteTo(IReadOnlySet<Bytes> used)
    {
        foreach (KeyRange keys in _written)
        {
            if (used.Where(prefix => Overlaps(keys, prefix)).ToArray() is [var prefix, ..])
            {
                throw new InvalidOperationException(
                    $"expected a transaction's callback to change {prefix} only through its parameter, found a direct "
                    + "write. That write is not rolled back, and the transaction is not committed. Use tx.Put, "
                    + "tx.Create or tx.Delete");
            }
        }
    }

    private static bool Overlaps(KeyRange keys, Bytes prefix) => keys.Start.Span.StartsWith(prefix.Span)
        || (keys.Start.Span.SequenceCompareTo(prefix.Span) < 0
            && (keys.End == KeyRange.All.End || keys.End.Span.SequenceCompareTo(prefix.Span) > 0));
}
