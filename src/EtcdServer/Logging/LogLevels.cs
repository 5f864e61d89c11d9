using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Logging;

/// <summary>etcd's (zap's) names of levels.</summary>
public static class LogLevels
{
    /// <summary>Case-insensitive; an empty text means info (go.uber.org/zap, zapcore: Level.UnmarshalText).</summary>
    public static bool TryParse(string text, out LogLevel level)
    {
        (bool isKnown, level) = text.ToLowerInvariant() switch
        {
            "debug" => (true, LogLevel.Debug),
            "info" or "" => (true, LogLevel.Information),
            "warn" => (true, LogLevel.Warning),
            "error" => (true, LogLevel.Error),
            "dpanic" or "panic" or "fatal" => (true, LogLevel.Critical),
            _ => (false, LogLevel.None),
        };
        return isKnown;
    }

    /// <summary>
    /// Also accepts the names of etcd 3.4 and before (github.com/coreos/pkg, capnslog: ParseLevel), which had more
    /// levels.
    /// </summary>
    public static bool TryParseOld(string text, out LogLevel level) => TryParse(
        text.ToLowerInvariant() switch
        {
            "trace" => "debug",
            "notice" => "info",
            "warning" => "warn",
            "critical" => "fatal",
            "" => "none",
            var name => name,
        },
        out level);

    public static string NameOf(LogLevel level) => level switch
    {
        LogLevel.Trace or LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warn",
        LogLevel.Error => "error",
        _ => "fatal",
    };
}
