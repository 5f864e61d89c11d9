using Microsoft.Extensions.Logging;

namespace Keelson.Scheduler;

/// <summary>All log messages of the scheduler; templates contain no values.</summary>
internal static partial class SchedulerLogMessages
{
    [LoggerMessage(5001, LogLevel.Warning, "a decision about a pod could not be written")]
    public static partial void DecisionFailed(this ILogger logger, string space, string name, string reason);

    [LoggerMessage(5002, LogLevel.Error, "a changed object is not taken into account")]
    public static partial void ChangeFailed(this ILogger logger, Exception failure, string key);

    [LoggerMessage(5003, LogLevel.Error, "a pod could not be decided on and is tried again")]
    public static partial void SchedulingFailed(this ILogger logger, Exception failure);
}
