using System.Runtime.CompilerServices;

namespace Keelson.Store.Host.Threads;

/// <summary>
/// Detaches a call from its caller's synchronization context or task scheduler. A program may block its only
/// user-interface thread until a call completes; the call must then not need that thread.
/// </summary>
internal static class CallerThread
{
    /// <summary>
    /// Await it at the start of an async method: the rest then continues on the thread pool. Completes synchronously if
    /// the caller has no context of its own.
    /// </summary>
    public static Leaving LeaveAsync()
    {
        // The runtime restores the context for the caller when the async method returns.
        SynchronizationContext.SetSynchronizationContext(null);
        return default;
    }

    /// <summary>For a caller that cannot await; what it waits for must not need its thread.</summary>
    public static void Wait(ValueTask task) => task.AsTask().GetAwaiter().GetResult();

    /// <summary>Blocks until the task has completed, and returns its result.</summary>
    public static T Wait<T>(ValueTask<T> task) =>
        task.IsCompleted ? task.Result : task.AsTask().GetAwaiter().GetResult();

    /// <summary>Starts a call without the caller's synchronization context, and blocks until it completes.</summary>
    public static T Wait<T>(Func<ValueTask<T>> call)
    {
        SynchronizationContext? context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            return Wait(call());
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    public static void Wait(Func<ValueTask> call) => Wait(async () =>
    {
        await call();
        return true;
    });

    /// <summary>Completes synchronously unless the caller runs on a task scheduler of its own.</summary>
    /// <param name="stays">Whether it always completes synchronously.</param>
    internal readonly struct Leaving(bool stays) : ICriticalNotifyCompletion
    {
        public bool IsCompleted => stays || TaskScheduler.Current == TaskScheduler.Default;

        public Leaving GetAwaiter() => this;

        public void GetResult()
        {
        }

        public void OnCompleted(Action continuation) =>
            ThreadPool.QueueUserWorkItem(static next => ((Action)next!)(), continuation);

        public void UnsafeOnCompleted(Action continuation) =>
            ThreadPool.UnsafeQueueUserWorkItem(static next => ((Action)next!)(), continuation);
    }
}
