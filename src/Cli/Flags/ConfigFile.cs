using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Machines;

namespace Keelson.Cli.Flags;

/// <summary>
/// The configuration file of <c>keelson up</c> and <c>keelson join</c>. Its keys become flags, so nothing else has to
/// know where a flag came from.
/// </summary>
internal static class ConfigFile
{
    public const string Flag = "--config";
    public const string DefaultPath = "/etc/keelson/config.yaml";

    private const string DataDirectory = "--data-dir";

    /// <summary>These would be wrong at the next start.</summary>
    private static readonly string[] OneTimeFlags =
        [Flag, "--force-new-cluster", "--token", "--ca-hash", "--master", "--key", "--prepare-only"];

    public static Option<string> CreateFlag() =>
        Define.Text(Flag, DefaultPath, "YAML file with further flags, by their names. Empty reads none.");

    /// <summary>The command line, followed by the file's flags that it does not have itself.</summary>
    /// <param name="commands">Makes all commands; only called if there is a file.</param>
    /// <exception cref="FormatException">The file cannot be read, or is invalid; the message has the line.</exception>
    public static string[] Expand(string[] words, Func<Command> commands)
    {
        string path = PathOf(words);
        if (words is not ["up" or "join", ..] || path.Length == 0 || words.Any(IsHelp))
        {
            return words;
        }

        ConfigSetting[] entries = ConfigSetting.ReadAll(Path.GetFullPath(path));
        Command root = commands();
        ParseResult line = root.Parse(words);
        bool isMaster = words[0] == "up" || JoinsAsMaster(line, entries);
        Option[] known = [.. OptionsOf(root, isMaster ? "up" : "node"), .. OptionsOf(root, words[0])];
        (ConfigSetting Entry, Option Option)[] used =
        [
            .. from entry in entries
               let option = Resolve(entry, known, OptionsOf(root, isMaster ? "node" : "up"), isMaster)
               where !Find([option], words.Select(FlagLine.NameOf)).Any()
               // So that all masters can have one file: simulated nodes belong to the first.
               where words[0] == "up" || option.Name != "--simulated-nodes"
               select (entry, option),
        ];
        string[] added = [.. used.SelectMany(static each => each.Entry.ToWords(each.Option))];
        string[] given = words[0] == "up" ? words[1..] : RunningFlagsOf(line);
        RequireValid(root.Parse([isMaster ? "up" : "node", .. given, .. added]), used);
        return [.. words, .. added];
    }

    /// <summary>The path that the file has for a flag; null if it has none.</summary>
    /// <exception cref="FormatException">The file cannot be read.</exception>
    public static string? Find(string[] words, string flag) =>
        Array.Find(Read(words), entry => entry.Flag == flag) is { } setting
            ? FlagLine.Find([.. setting.ToWords(new Option<string>(flag))], flag)
            : null;

    /// <summary>The settings of the file that a command line reads.</summary>
    /// <exception cref="FormatException">The file cannot be read.</exception>
    public static ConfigSetting[] Read(string[] words) =>
        PathOf(words) is [_, ..] path ? ConfigSetting.ReadAll(Path.GetFullPath(path)) : [];

    /// <summary>The flags that <c>keelson join</c> hands on to the command that runs the machine.</summary>
    public static string[] RunningFlagsOf(ParseResult join) =>
        [.. (join.GetValue<string[]>("server-and-flags") ?? []).SkipWhile(static word => !word.StartsWith('-'))];

    private static string PathOf(string[] words) =>
        FlagLine.Find(words, Flag) ?? (Path.Exists(DefaultPath) ? DefaultPath : "");

    private static bool IsHelp(string word) => word is "--help" or "-h" or "-?";

    private static Option[] OptionsOf(Command root, string command) =>
        [.. root.Subcommands.First(each => each.Name == command).Options.Where(static option => !option.Hidden)];

    private static IEnumerable<Option> Find(Option[] options, params IEnumerable<string> names) =>
        options.Where(option => names.Any(name => option.Name == name || option.Aliases.Contains(name)));

    private static bool JoinsAsMaster(ParseResult line, ConfigSetting[] entries)
    {
        var given = (OptionResult)line.GetResult(DataDirectory)!;
        string directory = given.Implicit && Array.Find(entries, static entry => entry.Flag == DataDirectory) is { } own
            ? FlagLine.Find([.. own.ToWords(given.Option)], DataDirectory)!
            : given.Tokens.Count > 0 ? given.Tokens[^1].Value : Define.DefaultDataDirectory;
        return line.GetResult("--master") is OptionResult { Implicit: false }
            || (directory.Length > 0 && MachineFile.Find(directory) is { IsMaster: true });
    }

    /// <param name="others">The flags of a machine in the other role.</param>
    private static Option Resolve(ConfigSetting entry, Option[] known, Option[] others, bool isMaster)
    {
        Option? option = Find(known, entry.Flag).FirstOrDefault();
        if (OneTimeFlags.Contains(option?.Name ?? entry.Flag))
        {
            throw entry.Error($"{entry.Key} is for the command line only");
        }

        if (option is not null)
        {
            return option;
        }

        if (Find(others, entry.Flag).Any())
        {
            throw entry.Error($"{entry.Key} is not for a {(isMaster ? "master" : "node")}, which this machine is");
        }

        string[] keys =
            [.. known.Select(static each => each.Name).Except(OneTimeFlags).Select(static name => name[2..])];
        throw entry.Error(KeyHints.Find(entry.Key, keys) is { } hint
            ? $"unknown key {entry.Key}; the nearest is {hint}"
            : $"unknown key {entry.Key}; `keelson {(isMaster ? "up" : "node")} --help` lists the flags");
    }

    /// <summary>The command itself reports what is wrong with the command line.</summary>
    private static void RequireValid(ParseResult line, (ConfigSetting Entry, Option Option)[] used)
    {
        foreach (ParseError error in line.Errors)
        {
            var failed = (error.SymbolResult as OptionResult ?? error.SymbolResult?.Parent as OptionResult)?.Option;
            if (Array.Find(used, each => each.Option == failed).Entry is { } entry)
            {
                throw entry.Error(error.Message);
            }
        }
    }
}
