using Keelson.Hosting.Flags;

namespace Keelson.Tools.Settings;

/// <summary>A machine's configuration file, whose keys are the names of flags.</summary>
internal static class ConfigFile
{
    public const string Flag = "--config";
    public const string DefaultPath = "/etc/keelson/config.yaml";

    /// <summary>Reads the file that the flags name, or else the default file if it exists.</summary>
    /// <exception cref="FormatException">The file cannot be read.</exception>
    public static ConfigSetting[] Read(FlagSet typed)
    {
        string path = typed.Find(Flag) ?? (Path.Exists(DefaultPath) ? DefaultPath : "");
        return path.Length == 0 ? [] : ConfigSetting.ReadAll(Path.GetFullPath(path));
    }

    /// <summary>The typed value of a flag, or else the file's; null if there is neither.</summary>
    /// <param name="path">Null if the flag takes no path.</param>
    /// <exception cref="FormatException">The file cannot be read.</exception>
    public static string? Find(FlagSet typed, string flag, PathKind? path) =>
        typed.Find(flag) ?? Array.Find(Read(typed), entry => entry.Flag == flag)?.ToFlags(path).Find(flag);
}
