using Keelson.Base;

namespace Keelson.Store;

/// <summary>A request was refused. The store continues, unless <see cref="Error"/> is Stopped.</summary>
public sealed class StoreException : Exception
{
    public StoreException(StoreError error)
        : this(error, null)
    {
    }

    /// <param name="error">The reason.</param>
    /// <param name="inner">What made the store stop or the call fail; null if nothing failed.</param>
    public StoreException(StoreError error, Exception? inner)
        : base(inner is null ? TextOf(error) : $"{TextOf(error)}: {inner.Message}", inner)
    {
        Error = error;
    }

    internal StoreException(string message, StoreError error)
        : base(message)
    {
        Error = error;
    }

    /// <summary>The reason.</summary>
    public StoreError Error { get; }

    /// <summary>
    /// Whether the same call may succeed later by itself: the store is busy or has no majority, or this member is
    /// taking the others' data. The failed write may have taken place, unless the error is TooManyRequests.
    /// </summary>
    public bool IsTransient => Error is StoreError.TimedOut or StoreError.TooManyRequests
        || (Error == StoreError.Stopped && InnerException is null);

    /// <summary>Whether a revision that the caller has seen is gone: compacted, or undone by a restore.</summary>
    internal bool IsOfLostRevision => Error is StoreError.Compacted or StoreError.FutureRevision;

    /// <summary>Whether this program may not write there now, although it may still be able to read.</summary>
    internal bool IsWriteRefused => Error is StoreError.PermissionDenied or StoreError.ReadOnly or StoreError.NoSpace;

    /// <summary>How long a live view waits before it reads again. A busy store must not be asked as often.</summary>
    internal TimeSpan RetryDelay =>
        Error == StoreError.TooManyRequests ? RetryDelays.AfterFailure : RetryDelays.UntilReady;

    /// <param name="error">The reason.</param>
    /// <param name="detail">What the error's own text lacks, such as the option that sets a limit.</param>
    internal static StoreException Because(StoreError error, string detail) =>
        new($"{TextOf(error)}: {detail}", error);

    private static string TextOf(StoreError error) => error switch
    {
        StoreError.EmptyKey => "key is not provided: a key has at least one byte",
        StoreError.KeyNotFound => "key not found: the request keeps a value or lease that does not exist",
        StoreError.Compacted => "required revision has been compacted: read a newer one",
        StoreError.FutureRevision => "required revision is a future revision: the store is not there yet",
        StoreError.Malformed => "the request cannot be read",
        StoreError.LeaseTtlTooLarge => "too long for a lease: keys that are to stay are put without one",
        StoreError.LeaseNotFound => "requested lease not found: it has expired, was revoked, or was never granted",
        StoreError.LeaseExists => "lease already exists: choose another id, or 0 to have one chosen",
        StoreError.NoSpace => "database space exceeded",
        StoreError.TooManyRequests => "too many requests are waiting: slow down and try again",
        StoreError.DuplicateKey => "duplicate key given in the transaction: one operation per key",
        StoreError.TooManyOperations => "too many conditions or operations in the transaction",
        StoreError.RequestTooLarge => "request is too large",
        StoreError.AnswerTooLarge => "the response is too large: request less; any write was still applied",
        StoreError.Stopped => "the store is stopped",
        StoreError.TimedOut => "the request timed out: it may still happen",
        StoreError.Canceled => "the request was canceled: it may still happen",
        StoreError.ConditionFailed => "the settings have changed since the request was decided on: nothing happened",
        StoreError.PermissionDenied => "access denied: check the user, its password and its roles",
        StoreError.Unknown => "the server's response is none that a store gives",
        StoreError.ReadOnly => "expected a standalone store, found the directory of a cluster's member, which can only "
            + "be read: write through the cluster, or restore a snapshot of this store into a new directory. If "
            + "it is that of a single server which has crashed, start and stop that server first",
        _ => $"the request was refused: {error}",
    };
}
