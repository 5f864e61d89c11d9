namespace Keelson.Store;

/// <summary>Options of a lock and of an election.</summary>
public sealed record StoreLockOptions
{
    /// <summary>
    /// How long the lock stays taken after its holder has died without releasing it; rounded up to the store's minimum.
    /// </summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// What <see cref="KeelsonStoreExtensions.GetLockHolder"/> tells others about the holder, for example its address.
    /// </summary>
    public Bytes Holder { get; init; }

    /// <summary>The clock.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;
}
