namespace Keelson.Store;

/// <summary>
/// Detaches code built on the store from its caller's synchronization context, so that a program may block its only
/// user-interface thread until a call completes. Unlike <see cref="Host.Threads.CallerThread"/> it stays on the
/// caller's task scheduler, because that may be a test's, with virtual time.
/// </summary>
internal static class CallerContext
{
    /// <summary>
    /// Call it at the start of an async method: the runtime restores the context for the caller when that returns.
    /// </summary>
    public static void Leave() => SynchronizationContext.SetSynchronizationContext(null);
}
