using System.CommandLine;
using Keelson.Cli.Flags;
using Keelson.Cli.Units;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Status;

namespace Keelson.Cli.Commands;

/// <summary>
/// Finds the keys of the configuration file that have no effect, because the service's unit has another value.
/// </summary>
internal static class OverriddenKeys
{
    private const string Topic = "settings";

    public static Finding[] Find(InstalledUnit unit)
    {
        try
        {
            string again = unit.Role == "join" ? "keelson setup join" : "keelson setup";
            return
            [
                .. from setting in ConfigFile.Read(unit.Flags)
                   let given = ValueIn(FlagLine.Group(unit.Flags), setting.Flag)
                   let wanted = FlagLine.Group([.. setting.ToWords(new Option<string>(setting.Flag))])
                   where given is not null && given != ValueIn(wanted, setting.Flag)
                   select Finding.Warn(
                       Topic,
                       $"{setting.File}:{setting.Line}: {setting.Key} has no effect, as the service has "
                           + $"{setting.Flag}={given}",
                       $"`{again}` lets the file decide"),
            ];
        }
        catch (FormatException exception)
        {
            return [Finding.Warn(Topic, exception.Message, "correct that, or the next start fails")];
        }
    }

    /// <summary>Null if the flag is not there. A switch without a value is on.</summary>
    private static string? ValueIn(string[][] flags, string name)
    {
        string[] values =
        [
            .. from words in flags
               where FlagLine.NameOf(words[0]) == name
               select Path.TrimEndingDirectorySeparator(FlagLine.Find(words, name) ?? "true"),
        ];
        return values.Length == 0 ? null : string.Join(',', values);
    }
}
