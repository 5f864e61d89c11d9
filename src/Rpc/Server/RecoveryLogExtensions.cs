using Microsoft.Extensions.Logging;

namespace Keelson.Rpc.Server;

/// <summary>Lets background work report to any log, whether that keeps track of failures or not.</summary>
internal static class RecoveryLogExtensions
{
    /// <summary>Says that a failure has ended, if there was one. It writes no line.</summary>
    /// <inheritdoc cref="IRecoveryLog.Forget"/>
    public static void Recovered(this ILogger logger, string failure, string? subject = null) =>
        (logger as IRecoveryLog)?.Forget(failure, subject);
}
