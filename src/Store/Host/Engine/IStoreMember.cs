namespace Keelson.Store.Host.Engine;

/// <summary>A member of a cluster, whose engine is opened and closed elsewhere.</summary>
internal interface IStoreMember
{
    /// <summary>The engine is replaced when the member installs a snapshot or repairs itself.</summary>
    StoreEngine Engine { get; }

    /// <summary>Why the member has stopped for good; null while it runs or may come back.</summary>
    Exception? Failure { get; }

    /// <summary>Null without a continuous backup.</summary>
    ContinuousBackupStatus? BackupStatus => null;

    /// <summary>Names lost writes or a rival cluster, and what to do; null once a person has seen to it.</summary>
    string? Alarm => null;

    /// <summary>The quota that also limits the writes of this process; null for none.</summary>
    long? QuotaBytes => null;

    /// <summary>The quota, while the store has no room within it; otherwise null.</summary>
    long? ReachedQuotaBytes => null;

    /// <summary>The timeout of a write, which cannot complete without a majority.</summary>
    long TimeoutMilliseconds { get; }

    /// <summary>Completes when the member has applied all writes that have completed.</summary>
    ValueTask<StoreError> SynchronizeAsync();
}
