using Keelson.Hosting.Local;

namespace Keelson.Cli.Flags;

/// <summary>
/// Merges the typed flags of <c>keelson up</c> and <c>keelson join</c> with the configuration file, and converts
/// between the parser's results and <see cref="MachineSettings"/>.
/// </summary>
/// <param name="root">All commands.</param>
internal sealed class MachineFlags(Command root)
{
    /// <summary>The options of a machine in any role.</summary>
    public Option[] All => OptionsOf("up", "node", "join");

    public Option[] OptionsOf(params string[] commands) =>
        [.. commands.SelectMany(name => root.Subcommands.First(each => each.Name == name).Options)];

    /// <summary>The flags that the configuration file adds to the typed flags.</summary>
    /// <param name="command">"up" or "join".</param>
    /// <exception cref="FormatException">The file cannot be read, or has a wrong key.</exception>
    public FlagSet ReadFile(string command, FlagSet typed) => FlagsOf(ReadEntries(command, typed));

    /// <summary>Parses the typed flags together with the file's. Errors in typed flags are in the result.</summary>
    /// <exception cref="FormatException">The file cannot be read, or is invalid; the message has the line.</exception>
    public ParseResult Merge(string command, FlagSet typed)
    {
        (ConfigSetting Entry, Option Option)[] entries = ReadEntries(command, typed);
        ParseResult line = Parse(command, [.. typed, .. FlagsOf(entries)]);
        // To join, the flags of its master or node are mere arguments, so their own command has to check them.
        ParseResult running = command == "join" && entries.Length > 0
            ? Parse(CommandOf(JoinFlags.FindRole(typed)), JoinFlags.ReadRunning(line))
            : line;
        foreach (ParseError error in running.Errors)
        {
            var failed = (error.SymbolResult as OptionResult ?? error.SymbolResult?.Parent as OptionResult)?.Option;
            if (Array.Find(entries, each => each.Option == failed).Entry is { } entry)
            {
                throw entry.Error(error.Message);
            }
        }

        if (command == "join" && line.Errors.Count == 0 && JoinFlags.FindRole(typed) == MachineRole.Arbiter
            && ArbiterFlags.FindError(Parse("up", JoinFlags.ReadRunning(line))) is { } refusal)
        {
            throw new FormatException(refusal);
        }

        return line;
    }

    /// <exception cref="FormatException">A path needs a shell.</exception>
    /// <exception cref="IOException">The machine's file is damaged.</exception>
    public MachineSettings ReadJoin(ParseResult line)
    {
        MachineSettings settings = JoinFlags.Read(line);
        return settings with { StartArguments = settings.Own.ToStartArguments("join", settings.DataDirectory, All) };
    }

    /// <summary>Gives the options of a master or node that has joined their values.</summary>
    public ParseResult Bind(MachineSettings joined) => joined.IsMaster
        ? Parse("up", joined.Merged.WithDefaults([new(FlagNames.SimulatedNodes, "0")]))
        : Parse(CommandOf(joined.Role), joined.Merged);

    /// <summary>The arguments for a restart within this process.</summary>
    public string[] ForRestart(string[] arguments)
    {
        Option[] options = OptionsOf("up");
        return FlagSet.Parse(arguments).Where(flag => options.FindNamed(flag.Name)?.IsFirstStartOnly() != true)
            .ToWords();
    }

    public ParseResult Parse(string command, FlagSet flags) => root.Parse([command, .. flags.ToWords()]);

    /// <summary>Whether a command line runs a machine. A broken file must not keep the help from showing.</summary>
    public static bool ReadsFile(string[] arguments) =>
        arguments is ["up" or "join", ..] && !arguments.Any(static word => word is "--help" or "-h" or "-?");

    public static string FindDirectory(FlagSet typed) =>
        ConfigFile.Find(typed, FlagNames.DataDirectory, PathKind.Folder) ?? Define.DefaultDataDirectory;

    public static string CommandOf(MachineRole role) => role == MachineRole.Node ? "node" : "up";

    private static bool IsForFile(Option option) => !option.IsFirstStartOnly() && option.Name != ConfigFile.Flag;

    private static FlagSet FlagsOf((ConfigSetting Entry, Option Option)[] entries) =>
        [.. entries.SelectMany(static each => FlagsOf(each.Entry, each.Option))];

    private static FlagSet FlagsOf(ConfigSetting entry, Option option)
    {
        if (option is Option<bool> && !(entry.Values is [var only] && bool.TryParse(only, out _)))
        {
            throw entry.Error($"{entry.Key} takes true or false, not \"{string.Join(',', entry.Values)}\"");
        }

        return entry.ToFlags(option.FindPathKind(), isRepeated: option is Option<string[]>);
    }

    /// <summary>The file's entries that apply to this machine, and that no typed flag overrides.</summary>
    private (ConfigSetting Entry, Option Option)[] ReadEntries(string command, FlagSet typed)
    {
        ConfigSetting[] entries = ConfigFile.Read(typed);
        if (entries.Length == 0)
        {
            return [];
        }

        MachineRole role = command == "up" ? MachineRole.Master : JoinFlags.FindRole(typed);
        IEnumerable<Option> running = OptionsOf(CommandOf(role))
            .Where(option => role != MachineRole.Arbiter || ArbiterFlags.Names.Contains(option.Name));
        Option[] known = [.. running.Concat(OptionsOf(command)).Where(IsForFile)];
        return
        [
            .. from entry in entries
               let option = known.FindNamed(entry.Flag) ?? throw entry.Error(DescribeUnknown(entry, known, role))
               where !typed.Any(flag => option.IsNamed(flag.Name))
               // This lets all masters have the same file.
               // Simulated nodes belong to the first master.
               where command == "up" || option.Name != FlagNames.SimulatedNodes
               select (entry, option),
        ];
    }

    private string DescribeUnknown(ConfigSetting entry, Option[] known, MachineRole role)
    {
        if (All.FindNamed(entry.Flag) is { } option && !IsForFile(option))
        {
            return $"{entry.Key} is for the command line only";
        }

        if (OptionsOf("up", "node").FindNamed(entry.Flag) is not null)
        {
            return $"{entry.Key} is not for {role.WithArticle()}, which this machine is";
        }

        return KeyHints.Find(entry.Key, [.. known.Select(static each => each.Name[2..])]) is { } hint
            ? $"unknown key {entry.Key}; the nearest is {hint}"
            : $"unknown key {entry.Key}; `keelson {CommandOf(role)} --help` lists the flags";
    }
}
