using Microsoft.Extensions.Logging;

namespace Keelson.Scheduler;

/// <summary>All log messages of the scheduler; templates contain no values.</summary>
internal static partial class SchedulerLogMessages
{
    [LoggerMessage(5001, LogLevel.Warning, "failed to write a scheduling decision")]
    public static partial void DecisionFailed(this ILogger logger, string space, string name, string reason);

    [LoggerMessage(5002, LogLevel.Error, "failed to process a changed object")]
    public static partial void ChangeFailed(this ILogger logger, Exception failure, string key);

    [LoggerMessage(5003, LogLevel.Error, "error while scheduling a pod; retrying")]
    public static partial void SchedulingFailed(this ILogger logger, Exception failure);

    [LoggerMessage(5004, LogLevel.Warning, "failed to call an extender")]
    public static partial void ExtenderFailed(this ILogger logger, Uri url, string reason);
}
