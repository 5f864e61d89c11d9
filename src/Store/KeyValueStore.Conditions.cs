using Keelson.Base.Identity;

namespace Keelson.Store;

// Puts that take place only if the key is as expected.
public sealed partial class KeyValueStore
{
    /// <summary>Creates a key. A key that exists already is not changed, and is returned.</summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">Any bytes, or none.</param>
    /// <param name="options">Null for a put without a lease.</param>
    /// <param name="cancellationToken">Cancels the wait; the put may still take place.</param>
    /// <exception cref="StoreException">EmptyKey, LeaseNotFound, RequestTooLarge.</exception>
    public ValueTask<ConditionalPutResult> CreateAsync(
        Bytes key, Bytes value, PutOptions? options = null, CancellationToken cancellationToken = default) =>
        this.PutWhenAsync(Condition.Missing(key), key, Operation.Put(key, value, options), cancellationToken);

    /// <summary>
    /// Updates a key if it was not changed since it was read (compare-and-swap). Otherwise it is not changed, and is
    /// returned, so that the caller can decide again.
    /// </summary>
    /// <param name="key">At least one byte.</param>
    /// <param name="value">Any bytes, or none.</param>
    /// <param name="expectedRevision">
    /// The <see cref="KeyValue.ModRevision"/> that was read; 0 for a key that did not exist.
    /// </param>
    /// <param name="options">Null for a put without a lease, which also detaches the key from an earlier one.</param>
    /// <param name="cancellationToken">Cancels the wait; the put may still take place.</param>
    /// <exception cref="StoreException">EmptyKey, LeaseNotFound, RequestTooLarge.</exception>
    public ValueTask<ConditionalPutResult> UpdateAsync(
        Bytes key,
        Bytes value,
        Revision expectedRevision,
        PutOptions? options = null,
        CancellationToken cancellationToken = default) =>
        this.PutWhenAsync(
            Condition.Unchanged(key, expectedRevision), key, Operation.Put(key, value, options), cancellationToken);
}
