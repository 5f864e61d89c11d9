using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.ControlPlane;

/// <summary>What a master logs by itself. Templates hold no values: those follow as structured fields.</summary>
internal static partial class MasterLogMessages
{
    [LoggerMessage(1, LogLevel.Error, "masters answer by different rules")]
    public static partial void RulesDiffer(this ILogger logger, IReadOnlyList<string> differences, string advice);

    [LoggerMessage(2, LogLevel.Error, "a manifest could not be applied; retrying")]
    public static partial void ManifestNotApplied(this ILogger logger, string path, string reason);

    [LoggerMessage(3, LogLevel.Error, "a scheduled backup failed; retrying")]
    public static partial void BackupFailed(this ILogger logger, string path, string reason);

    [LoggerMessage(4, LogLevel.Warning, "the Services of the scheduler and the controllers are not current; retrying")]
    public static partial void ComponentsNotPublished(this ILogger logger, string reason);

    [LoggerMessage(5, LogLevel.Warning, "Secrets are not all encrypted yet; retrying")]
    public static partial void SecretsNotEncrypted(this ILogger logger, string reason);

    [LoggerMessage(6, LogLevel.Warning, "a part of this master must wait; retrying")]
    public static partial void StartDelayed(this ILogger logger, string part, string reason);

    [LoggerMessage(7, LogLevel.Error, "the cloud provider cannot use its file")]
    public static partial void CloudConfigUnusable(this ILogger logger, string reason);

    [LoggerMessage(8, LogLevel.Information, "Secrets will be encrypted later")]
    public static partial void EncryptionWaits(this ILogger logger, string reason);
}
