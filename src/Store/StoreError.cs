namespace Keelson.Store;

/// <summary>
/// The reason why a request was refused. The names follow etcd's error texts (etcd 3.5, api/v3rpc/rpctypes), and the
/// server turns them into a status and a text.
/// </summary>
public enum StoreError
{
    /// <summary>The request was not refused.</summary>
    None = 0,

    /// <summary>The bytes are not a message of the expected type.</summary>
    Malformed,

    /// <summary>key is not provided</summary>
    EmptyKey,

    /// <summary>
    /// key not found: ignore_value or ignore_lease without the key, or a transaction operation without content.
    /// </summary>
    KeyNotFound,

    /// <summary>value is provided, together with ignore_value</summary>
    ValueProvided,

    /// <summary>lease is provided, together with ignore_lease</summary>
    LeaseProvided,

    /// <summary>too many operations in txn request</summary>
    TooManyOperations,

    /// <summary>duplicate key given in txn request</summary>
    DuplicateKey,

    /// <summary>invalid sort option</summary>
    InvalidSortOption,

    /// <summary>mvcc: required revision has been compacted</summary>
    Compacted,

    /// <summary>mvcc: required revision is a future revision</summary>
    FutureRevision,

    /// <summary>requested lease not found</summary>
    LeaseNotFound,

    /// <summary>lease already exists</summary>
    LeaseExists,

    /// <summary>too large lease TTL</summary>
    LeaseTtlTooLarge,

    /// <summary>mvcc: database space exceeded</summary>
    NoSpace,

    /// <summary>corrupt cluster</summary>
    Corrupt,

    /// <summary>request is too large</summary>
    RequestTooLarge,

    /// <summary>
    /// The response is larger than what can be sent or held in memory. A write has taken place nevertheless.
    /// </summary>
    AnswerTooLarge,

    /// <summary>too many requests: the store already has the maximum waiting</summary>
    TooManyRequests,

    /// <summary>server stopped</summary>
    Stopped,

    /// <summary>request timed out: it may still happen</summary>
    TimedOut,

    /// <summary>request canceled by the caller: it may still happen</summary>
    Canceled,

    /// <summary>
    /// The settings that the request was checked against have changed, and it had no effect. Only in a server.
    /// </summary>
    ConditionFailed,

    /// <summary>A server does not know the user or its password, or the user's roles do not cover the keys.</summary>
    PermissionDenied,

    /// <summary>A server has responded with an error that is none of the others. A write may still happen.</summary>
    Unknown,

    /// <summary>The directory belongs to a member of a cluster, and was opened without that cluster.</summary>
    ReadOnly,
}
