using Keelson.Hosting.Flags;
using Keelson.Machines.Status;
using Keelson.Tools.Settings;
using Keelson.Tools.Units;

namespace Keelson.Tools.Setup;

/// <summary>
/// Finds the keys of the configuration file that have no effect, because the service's unit has another value.
/// </summary>
internal static class OverriddenKeys
{
    private const string Topic = "settings";

    /// <param name="pathOf">Given the name of a flag, returns the path that it takes; null for none.</param>
    public static Finding[] Find(InstalledUnit unit, Func<string, PathKind?> pathOf)
    {
        try
        {
            string again = unit.Role == "join" ? "keelson setup join" : "keelson setup";
            return
            [
                .. from setting in ConfigFile.Read(unit.Flags)
                   let given = ValueIn(unit.Flags, setting.Flag)
                   let wanted = setting.ToFlags(pathOf(setting.Flag))
                   where given is not null && given != ValueIn(wanted, setting.Flag)
                   select Finding.Warn(
                       Topic,
                       $"{setting.Place}: {setting.Key} has no effect, as the service has {setting.Flag}={given}",
                       $"`{again}` lets the file decide"),
            ];
        }
        catch (FormatException exception)
        {
            return [Finding.Warn(Topic, exception.Message, "correct that, or the next start fails")];
        }
    }

    /// <summary>Null if the flag is not there. A switch without a value is on.</summary>
    private static string? ValueIn(FlagSet flags, string name) =>
        flags.Has(name) ? string.Join(',', flags.ValuesOf(name).Select(Path.TrimEndingDirectorySeparator)) : null;
}
