namespace Keelson.Store;

// Bulk import.
public static partial class KeelsonStoreExtensions
{
    /// <summary>
    /// Puts very many keys, for example those of another store. Several transactions of many keys run at a time, which
    /// takes a fraction of the time of single puts.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="entries">
    /// Keys and values. They are enumerated lazily and need not fit in memory. If a key repeats, the later value wins.
    /// </param>
    /// <param name="progress">Receives the number of entries written so far.</param>
    /// <param name="cancellationToken">Ends the import; what was written stays.</param>
    /// <returns>The number of entries written.</returns>
    /// <exception cref="StoreException">
    /// EmptyKey, RequestTooLarge, NoSpace. What was written before stays, and an import that is repeated writes all of
    /// it again.
    /// </exception>
    public static Task<long> ImportAsync(
        this IKeelsonStore store,
        IEnumerable<KeyValuePair<Bytes, Bytes>> entries,
        IProgress<long>? progress = null,
        CancellationToken cancellationToken = default)
    {
        // Below a store's default limit.
        const int OperationsMax = 100;
        ArgumentNullException.ThrowIfNull(entries);
        Task WriteAsync(List<Operation> puts) => store.TransactAsync(new() { Then = puts }, cancellationToken).AsTask();
        IEnumerable<(Bytes, int, Operation)> writes =
            entries.Select(static each => (each.Key, each.Value.Length, Operation.Put(each.Key, each.Value)));
        return new WriteBatches<Operation>(OperationsMax, WriteAsync, progress)
            .RunAsync(writes.ToAsyncEnumerable(), cancellationToken);
    }
}
