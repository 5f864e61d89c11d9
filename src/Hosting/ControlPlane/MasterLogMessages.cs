using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.ControlPlane;

/// <summary>What a master logs about the others. Templates hold no values: those follow as structured fields.</summary>
internal static partial class MasterLogMessages
{
    [LoggerMessage(1, LogLevel.Error, "masters answer by different rules")]
    public static partial void RulesDiffer(this ILogger logger, IReadOnlyList<string> differences, string advice);
}
