using Keelson.Base.Input;
using Keelson.Hosting.Nodes;

namespace Keelson.Cli.Flags;

/// <summary>Checks a command line before anything starts, while it is still known which flag named a path.</summary>
internal static class LineChecks
{
    /// <summary>The commands check themselves what these arguments lead to.</summary>
    private static readonly string[] PathArguments = ["data-dir", "file", "source"];

    /// <summary>Prints what is wrong, and returns the exit code for that; null if the command can run.</summary>
    public static async Task<int?> ReportAsync(ParseResult flags)
    {
        if (flags.Errors.Count > 0 && Systemd.IsService)
        {
            // Without the help page, because the status quotes the last line of a service that has failed.
            return await ReportWithoutHelpAsync(flags);
        }

        if (flags.Errors.Count > 0)
        {
            // System.CommandLine prints the errors, but would return 1 for them.
            await flags.InvokeAsync();
            return ExitCode.Usage;
        }

        // The actions of --help and --version use no paths.
        bool runsCommand = flags.Action == flags.CommandResult.Command.Action;
        if (runsCommand && FindEmptyPath(flags) is { } empty)
        {
            await Console.Error.WriteLineAsync(empty);
            return ExitCode.Usage;
        }

        if (runsCommand && FindUnusablePath(flags) is { } unusable)
        {
            await Console.Error.WriteLineAsync($"did not start: {unusable}");
            return ExitCode.Failure;
        }

        return null;
    }

    /// <summary>Prints the errors of a command line in one line, and returns the exit code for them.</summary>
    public static async Task<int> ReportWithoutHelpAsync(ParseResult flags)
    {
        await Console.Error.WriteLineAsync(string.Join(' ', flags.Errors.Select(static error => error.Message)));
        return ExitCode.Usage;
    }

    /// <summary>A path that is empty, as from a shell's variable that is not set; null if there is none.</summary>
    public static string? FindEmptyPath(ParseResult flags) => PathsOf(flags)
        .Where(static path => string.IsNullOrWhiteSpace(path.Value) && !path.Kind.MayBeEmpty)
        .Select(static path => $"{path.Name} takes a path, and got an empty one: is a variable not set?")
        .FirstOrDefault();

    /// <summary>A path that does not lead to what its option needs; null if there is none.</summary>
    public static string? FindUnusablePath(ParseResult flags) =>
        (from path in PathsOf(flags)
         where path.Value.Length > 0
         let error = KindOf(path, flags).Validate?.Invoke(path.Value)
         select PathText.FindUnexpanded(path.Name, path.Value)
            ?? (error is null ? null : $"{path.Name} takes {error}")).FirstOrDefault(static error => error is not null);

    private static PathKind KindOf(GivenPath path, ParseResult flags) => path.Name switch
    {
        // A node with a token writes its kubeconfig itself.
        "--kubeconfig" when flags.ReadGiven().Has(NodeAccessFlags.Bootstrap) => PathKind.OptionalFile,
        FlagNames.Runtime when MayWait(path.Value, flags) => PathKind.Unchecked,
        _ => path.Kind,
    };

    /// <summary>A machine waits for a runtime that was checked before: at its last start, or when installed.</summary>
    private static bool MayWait(string runtime, ParseResult flags) => Systemd.IsService || PathsOf(flags).Any(
        path => path.Name is FlagNames.DataDirectory or "--root-dir" && ContainerRuntimes.IsKnown(runtime, path.Value));

    private static IEnumerable<GivenPath> PathsOf(ParseResult flags)
    {
        foreach (SymbolResult given in flags.CommandResult.Children)
        {
            if (given is OptionResult option && option.Option.FindPathKind() is { Validate: not null } kind
                && option.GetValueOrDefault<string?>() is { } value)
            {
                yield return new(option.Option.Name, value, kind);
            }
            else if (given is OptionResult { Tokens: [.., { Value: [not ' ', ..] last }] } other
                && other.Option.FindPathKind() is not null)
            {
                yield return new(other.Option.Name, last, PathKind.Unchecked);
            }
            else if (given is ArgumentResult { Tokens: [var token] } argument
                && PathArguments.Contains(argument.Argument.Name))
            {
                yield return new($"<{argument.Argument.Name}>", token.Value, PathKind.Unchecked);
            }
        }
    }

    private sealed record GivenPath(string Name, string Value, PathKind Kind);
}
