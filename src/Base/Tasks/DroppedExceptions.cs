using System.Runtime.CompilerServices;

namespace Keelson.Base.Tasks;

/// <summary>
/// Awaits a task without its exception. The caller stays on its scheduler, which the simulator depends on.
/// </summary>
internal static class DroppedExceptions
{
    /// <summary>For a delay whose caller looks at the token itself.</summary>
    public static ConfiguredTaskAwaitable IgnoreCancellation(this Task delay) => delay.IgnoreFailure();

    /// <summary>Ends with the task or after the limit, for a caller that then looks at the task itself.</summary>
    public static ConfiguredTaskAwaitable WaitAtMost(this Task task, TimeSpan limit, TimeProvider time) =>
        task.WaitAsync(limit, time).IgnoreFailure();

    /// <summary>A comment at each call says who reports the failure instead, or why nobody needs to.</summary>
    public static ConfiguredTaskAwaitable IgnoreFailure(this Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}
