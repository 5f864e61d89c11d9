using System.Runtime.CompilerServices;

namespace Keelson.Cli.Flags;

/// <summary>What an option declares beyond its type, for units, the configuration file and joining machines.</summary>
internal static class FlagTraits
{
    private static readonly ConditionalWeakTable<Option, OptionMarks> Marks = [];

    /// <summary>The path is checked before the command starts, and is made absolute wherever it is stored.</summary>
    public static Option<T> AsPath<T>(this Option<T> option, PathKind kind) => Mark(option, marks => marks.Path = kind);

    /// <summary>The flag is never written into a unit, or into the record of a machine's command.</summary>
    public static Option<T> Secret<T>(this Option<T> option) => Mark(option, static marks => marks.IsSecret = true);

    /// <summary>The flag would be wrong at the next start, so no unit or configuration file may have it.</summary>
    public static Option<T> FirstStartOnly<T>(this Option<T> option) =>
        Mark(option, static marks => marks.IsFirstStartOnly = true);

    /// <summary>Joining machines inherit the flag.</summary>
    public static Option<T> Shared<T>(
        this Option<T> option, FlagSharing sharing, Predicate<FlagSet>? isReloaded = null) =>
        Mark(option, marks => marks.Shared = new SharedFlag(option.Name, sharing, isReloaded));

    /// <inheritdoc cref="SharedFlag.ListNamedFiles"/>
    public static Option<T> NamingFiles<T>(this Option<T> shared, Func<string, IEnumerable<string>> list) =>
        Mark(shared, marks => marks.Shared = marks.Shared! with { ListNamedFiles = list });

    public static PathKind? FindPathKind(this Option option) => MarksOf(option).Path;

    public static bool IsSecret(this Option option) => MarksOf(option).IsSecret;

    public static bool IsFirstStartOnly(this Option option) => MarksOf(option).IsFirstStartOnly;

    public static bool IsNamed(this Option option, string name) => option.Name == name || option.Aliases.Contains(name);

    public static Option? FindNamed(this IEnumerable<Option> options, string name) =>
        options.FirstOrDefault(option => option.IsNamed(name));

    public static SharedFlags SharedOf(Command command) =>
        new(command.Options.Select(static option => MarksOf(option).Shared).OfType<SharedFlag>());

    /// <summary>The flags that were given; a repeated flag appears once for each value.</summary>
    public static FlagSet ReadGiven(this ParseResult flags) =>
    [
        .. from given in flags.CommandResult.Children.OfType<OptionResult>()
           where !given.Implicit
           from value in given.Tokens.Select(static token => token.Value).DefaultIfEmpty("true")
               .TakeLast(given.Option is Option<string[]> ? int.MaxValue : 1)
           select new GivenFlag(given.Option.Name, value),
    ];

    /// <summary>The given flags that joining machines inherit.</summary>
    public static FlagSet ReadShared(this ParseResult flags)
    {
        Command command = flags.CommandResult.Command;
        SharedFlags shared = SharedOf(command);
        return flags.ReadGiven().Where(flag => flag.Value is not "" && shared.Find(flag.Name) is not null)
            .WithAbsolutePaths(command.Options);
    }

    /// <exception cref="FormatException">A path needs a shell.</exception>
    public static FlagSet WithAbsolutePaths(this FlagSet flags, IList<Option> options) =>
    [
        .. from flag in flags
           let path = options.FindNamed(flag.Name)?.FindPathKind()
           select path?.MakeAbsolute(flag, Environment.CurrentDirectory) ?? flag,
    ];

    /// <summary>The arguments that start a machine again from any directory. Other users may see them.</summary>
    public static string[] ToStartArguments(this FlagSet flags, string command, string directory, IList<Option> options)
    {
        FlagSet lasting = flags.Where(flag =>
            options.FindNamed(flag.Name) is not { } option || !(option.IsSecret() || option.IsFirstStartOnly()));
        FlagSet defaults = [new(FlagNames.DataDirectory, directory)];
        return [command, .. lasting.WithAbsolutePaths(options).WithDefaults(defaults).ToWords()];
    }

    private static OptionMarks MarksOf(Option option) => Marks.GetValue(option, static _ => new OptionMarks());

    private static Option<T> Mark<T>(Option<T> option, Action<OptionMarks> set)
    {
        set(MarksOf(option));
        return option;
    }

    private sealed class OptionMarks
    {
        public PathKind? Path { get; set; }

        public bool IsSecret { get; set; }

        public bool IsFirstStartOnly { get; set; }

        public SharedFlag? Shared { get; set; }
    }
}
