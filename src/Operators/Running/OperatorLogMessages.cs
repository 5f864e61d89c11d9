using Microsoft.Extensions.Logging;

namespace Keelson.Operators.Running;

/// <summary>The host's console shows only the text of a message, so these templates contain their values.</summary>
internal static partial class OperatorLogMessages
{
    [LoggerMessage(2101, LogLevel.Error, "failed to reconcile {Kind} {Key}; retrying with backoff")]
    public static partial void ReconcileFailed(this ILogger logger, Exception exception, string kind, ObjectKey key);

    [LoggerMessage(2102, LogLevel.Debug, "a write for {Kind} {Key} met a newer version; retrying")]
    public static partial void ReconcileConflicted(this ILogger logger, string kind, ObjectKey key);
}
