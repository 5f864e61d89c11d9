namespace Keelson.Store.Mvcc;

/// <summary>The kind of a request in the log; the values are on disk (docs/formats/batch.md).</summary>
internal enum RequestKind
{
    Put = 1,
    DeleteRange = 2,
    Txn = 3,
    Compact = 4,
    LeaseGrant = 5,
    LeaseRevoke = 6,
    LeaseKeepAlive = 7,
    Alarm = 8,
    Settings = 9,

    /// <summary>
    /// Wraps another kind, which is applied only if its conditions hold; only in batches of version 3 or later.
    /// </summary>
    Conditional = 10,

    /// <summary>See <see cref="RevisionJump"/>; only in batches of version 5 or later, and never wrapped.</summary>
    Jump = 11,
}
