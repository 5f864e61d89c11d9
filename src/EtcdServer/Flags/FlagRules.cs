using Keelson.EtcdServer.Logging;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.Flags;

/// <summary>Checks the settings that only the command line has. <see cref="OptionRules"/> checks all others.</summary>
internal static class FlagRules
{
    public static IEnumerable<string> Check(StoreServerOptions options) =>
    [
        .. Logs(options), .. V2Deprecation(options), .. DiscoveryFlags.Check(options),
        .. BackupFlags.Check(options.Backup),
    ];

    /// <summary>etcd 3.6 has dropped not-yet with the v2 API; where that is served, it is 3.5's default.</summary>
    private static IEnumerable<string> V2Deprecation(StoreServerOptions options)
    {
        string phase = options.V2Deprecation;
        if (phase is not ("write-only" or "write-only-skip-check" or "write-only-drop-data" or "gone")
            && !(phase == "not-yet" && options.HasKeysV2))
        {
            yield return $"invalid value \"{phase}\" for flag -v2-deprecation: invalid value \"{phase}\": expected "
                + "write-only, write-only-skip-check, write-only-drop-data or gone, or with --enable-v2 not-yet";
        }
    }

    /// <summary>etcd 3.5, embed/config_logging.go: setupLogging, setupLogRotation.</summary>
    private static IEnumerable<string> Logs(StoreServerOptions options)
    {
        if (!LogLevels.TryParse(options.LogLevel, out _))
        {
            yield return $"unrecognized level: \"{options.LogLevel}\": expected debug, info, warn, error, panic "
                + "or fatal";
        }

        if (options.LogOutputs.Count == 0 || options.LogOutputs.Contains(""))
        {
            yield return "--log-outputs must be default, stderr, stdout or the path of a file";
        }
        else if (options.LogOutputs.Count > 1 && options.LogOutputs.Contains("default"))
        {
            yield return "multi logoutput for \"default\" is not supported yet";
        }

        if (options.LogFormat is not ("json" or "console"))
        {
            yield return $"unknown log format: {options.LogFormat}, supported values json, console";
        }

        if (options.HasLogRotation && options.LogOutputs.Count(LogTargets.IsFile) != 1)
        {
            yield return "--log-outputs requires a single file path when --log-rotate-config-json is defined";
        }

        if (options.HasLogRotation && LogRotation.Parse(options.LogRotationJson, out string error) is null)
        {
            yield return error;
        }
    }
}
