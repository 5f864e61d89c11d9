using System.Globalization;
using System.Net;
using Keelson.Base.Input;
using Keelson.EtcdServer.Logging;
using Keelson.Machines.Status;

namespace Keelson.Cli.Flags;

/// <summary>Declares flags and their checks.</summary>
internal static class Define
{
    public const string DefaultDataDirectory = "./data";

    public static Option<T> Flag<T>(string name, string description) => new(name) { Description = description };

    /// <summary>A switch that takes no value, so that the next word remains an argument.</summary>
    public static Option<bool> Switch(string name, string description, params string[] aliases) =>
        new(name, aliases) { Description = description, Arity = ArgumentArity.Zero };

    public static Option<T> WithDefault<T>(this Option<T> option, T value)
    {
        option.DefaultValueFactory = _ => value;
        return option;
    }

    public static Option<string> DataDirectory() =>
        Text(FlagNames.DataDirectory, DefaultDataDirectory, "Data directory of this machine.").AsPath(PathKind.Folder);

    public static Option<string> Config() => Text(
        ConfigFile.Flag, ConfigFile.DefaultPath, "YAML file with further flags, by their names. Empty reads none.")
        .AsPath(PathKind.Unchecked);

    public static Option<string?> File(string name, string description) =>
        Flag<string?>(name, description).AsPath(PathKind.ExistingFile);

    public static Option<string?> Folder(string name, string description) =>
        Flag<string?>(name, description).AsPath(PathKind.Folder);

    public static Option<string> NodeName() => Text(FlagNames.NodeName, MachineSettings.HostName, "Name of the node.")
        .Accepting(static name => !string.IsNullOrWhiteSpace(name), "a name, or is left out for the host's");

    public static Option<string> LogLevel()
    {
        Option<string> level = Text("--log-level", "warn", "Log level: debug, info, warn, error, panic or fatal.");
        return level.Accepting(
            static text => LogLevels.TryParse(text, out _), "debug, info, warn, error, panic or fatal");
    }

    public static Option<T> Port<T>(string name, string description) => Flag<T>(name, description)
        .Between(0, IPEndPoint.MaxPort, $"0 (any that is free) to {IPEndPoint.MaxPort}");

    /// <param name="findError">Returns null for a good value.</param>
    public static Option<T> Validating<T>(this Option<T> option, Func<OptionResult, string?> findError)
    {
        option.Validators.Add(result =>
        {
            if (findError(result) is { } error)
            {
                result.AddError(error);
            }
        });
        return option;
    }

    /// <summary>Requires a number within bounds. It checks the text, since reading another value would throw.</summary>
    public static Option<T> Between<T>(this Option<T> option, long min, long max, string expected) =>
        option.Validating(result => result.Tokens is not [.., { Value: var text }]
            || (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
                && number >= min && number <= max)
            ? null
            : $"{option.Name} takes {expected}, not \"{text}\"");

    /// <summary>A duration of at least a second, or zero.</summary>
    public static Option<string> Duration(string name, string initial, string description) => Text(
        name, initial, description)
        .AcceptingDuration(
            static duration => duration == TimeSpan.Zero || duration >= TimeSpan.FromSeconds(1),
            "0 or a duration of at least 1s, such as 90s, 5m or 1h30m");

    public static Option<string> Text(string name, string initial, string description) =>
        Flag<string>(name, description).WithDefault(initial);

    /// <summary>
    /// Validates an option before anything starts. The error has the value and an example of a valid one.
    /// </summary>
    public static Option<string> Accepting(this Option<string> option, Func<string, bool> isValid, string expected) =>
        option.Validating(result => result.GetValueOrDefault<string>() is { } text && !isValid(text)
            ? $"{option.Name} takes {expected}, not \"{text}\""
            : null);

    /// <param name="findFault">Completes a sentence about the value; returns null for a good one.</param>
    public static Option<string> Refusing(this Option<string> option, Func<string, string?> findFault) =>
        option.Validating(result => result.GetValueOrDefault<string>() is { } text && findFault(text) is { } fault
            ? $"{option.Name} \"{text}\" {fault}"
            : null);

    public static Option<string> AcceptingDuration(
        this Option<string> option, Predicate<TimeSpan> isValid, string expected) =>
        option.Accepting(text => DurationText.Parse(text) is { } duration && isValid(duration), expected);

    /// <summary>Checks flags that depend on each other. The function returns null if they agree.</summary>
    public static void AddCheck(this Command command, Func<CommandResult, string?> findError) =>
        command.Validators.Add(flags =>
        {
            if (findError(flags) is { } error)
            {
                flags.AddError(error);
            }
        });

    /// <summary>In a group's subcommands, the last value of a repeated flag counts, as in etcd's tools.</summary>
    public static Command TakingLastValues(this Command group)
    {
        foreach (Option option in group.Subcommands.SelectMany(static command => command.Options))
        {
            // For an option with a single value, System.CommandLine gives this setting that meaning.
            option.AllowMultipleArgumentsPerToken |= option.Arity.MaximumNumberOfValues == 1;
        }

        return group;
    }

    /// <summary>Why a text cannot be parsed; null if it can.</summary>
    public static string? FindError<T>(Func<T> parse)
    {
        try
        {
            _ = parse();
            return null;
        }
        catch (FormatException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>Parses a value that <see cref="Duration"/> accepted.</summary>
    public static TimeSpan ReadDuration(this ParseResult result, Option<string> option) =>
        DurationText.Parse(result.GetRequiredValue(option))!.Value;

    /// <inheritdoc cref="DataDirectories.Choose"/>
    public static string FindDataDirectory(this ParseResult flags, Option<string> option, bool isRemoving = false) =>
        DataDirectories.Choose(
            flags.GetRequiredValue(option), flags.GetResult(option) is not { Implicit: false }, isRemoving);
}
