using System.CommandLine.Completions;
using System.CommandLine.Invocation;
using System.Globalization;

namespace Keelson.Cli.Help;

/// <summary>Prints help in groups and at a fixed width. The library's own page has neither.</summary>
internal sealed class HelpPage : SynchronousCommandLineAction
{
    private const int Width = 100;
    private const char NoBreak = '\u00A0';

    /// <summary>A longer name gets a line of its own, so that it does not squeeze all descriptions.</summary>
    private const int NameWidthMax = 32;

    public override bool ClearsParseErrors => true;

    public static string Of(Command command)
    {
        Command[] path = PathTo(command);
        string name = string.Join(' ', path[1..].Select(static step => step.Name).Prepend("keelson"));
        Option[] flags =
        [
            .. command.Options.Where(static flag => !flag.Hidden)
                .Union(path[0].Options.Where(static flag => flag.Recursive)),
        ];
        string[] examples = HelpMetadata.ExamplesOf(command);
        string[] usage =
        [
            name, .. command.Subcommands.Take(1).Select(static _ => "[command]"),
            "[flags]", .. command.Arguments.Select(NameOf),
        ];
        string?[] sections =
        [
            Wrap("", $"{command.Description}.", 0),
            $"Usage:\n  {string.Join(' ', usage)}",
            examples is [] ? null : $"Examples:{string.Concat(examples.Select(line => $"\n  {line}".TrimEnd(' ')))}",
            .. Tables("Commands", [.. command.Subcommands]),
            .. Tables("Arguments", [.. command.Arguments]),
            .. Tables("Flags", flags),
            command.Subcommands is [] ? null : $"Run `{name} <command> --help` for details.",
        ];
        return string.Join("\n\n", sections.OfType<string>()).Replace(NoBreak, ' ') + "\n";
    }

    /// <summary>Wraps the long lines of a page that was laid out elsewhere.</summary>
    public static string Fit(string page) => string.Join(
        '\n', page.Split('\n').Select(static line => Wrap("", line, indent: 4)));

    /// <summary>Null if it is off or empty.</summary>
    public static string? DefaultOf(Option flag) => (flag.HasDefaultValue ? flag.GetDefaultValue() : null) switch
    {
        null or false or "" => null,
        true => "true",
        string[] values => string.Join(',', values),
        var value => Convert.ToString(value, CultureInfo.InvariantCulture),
    };

    public override int Invoke(ParseResult parseResult)
    {
        parseResult.InvocationConfiguration.Output.Write(Of(parseResult.CommandResult.Command));
        return ExitCode.Success;
    }

    private static Command[] PathTo(Command command) =>
        command.Parents.FirstOrDefault() is Command parent ? [.. PathTo(parent), command] : [command];

    private static IEnumerable<string> Tables(string noun, Symbol[] symbols)
    {
        int column = Math.Min(NameWidthMax, symbols.Max(static symbol => (int?)NameOf(symbol).Length) ?? 0) + 4;
        ILookup<HelpGroup, Symbol> groups = symbols.ToLookup(HelpMetadata.GroupOf);
        return groups.OrderBy(static section => section.Key).Select(section =>
            (groups.Count == 1 ? $"{noun}:\n" : $"{HelpMetadata.TitleOf(section.Key)} {noun.ToLowerInvariant()}:\n")
            + string.Join('\n', section.Select(symbol => Row($"  {NameOf(symbol)}", Describe(symbol), column))));
    }

    private static string Row(string name, string description, int column) => name.Length + 2 <= column
        ? Wrap(name.PadRight(column), description, column)
        : $"{name}\n{Wrap(new string(' ', column), description, column)}";

    private static string NameOf(Symbol symbol) => symbol switch
    {
        Option flag => string.Join(", ", flag.Aliases.Where(static alias => alias[0] == '-').Prepend(flag.Name))
            + (flag.Arity.MinimumNumberOfValues == 0 ? "" : $" {TypeOf(flag)}"),
        Argument { Arity.MaximumNumberOfValues: > 1 } => $"[<{symbol.Name}>...]",
        Argument { Arity.MinimumNumberOfValues: 0 } => $"[<{symbol.Name}>]",
        Argument => $"<{symbol.Name}>",
        _ => symbol.Name,
    };

    private static string TypeOf(Option flag) => flag switch
    {
        Option<int> or Option<int?> or Option<long> => "int",
        Option<double> => "float",
        Option<string[]> => "strings",
        _ => "string",
    };

    private static string Describe(Symbol symbol)
    {
        string[] choices = symbol is Option<string> or Argument<string>
            ? [.. symbol.GetCompletions(CompletionContext.Empty).Select(static choice => choice.Label)]
            : [];
        string? initial = symbol is Option flag ? DefaultOf(flag) : null;
        return symbol.Description
            + (choices is [] ? "" : $" One of: {string.Join(", ", choices)}.")
            + (initial is null ? "" : $" (default:{NoBreak}{initial})");
    }

    /// <summary>Breaks at spaces, or after a comma in a list that is too long for one line.</summary>
    private static string Wrap(string start, string text, int indent)
    {
        int room = Width - start.Length;
        if (text.Length <= room)
        {
            return start + text;
        }

        int end = text.LastIndexOf(' ', room) is > 0 and var space ? space
            : text.LastIndexOf(',', room - 1) is > 0 and var comma ? comma + 1
            : room;
        return $"{start}{text[..end]}\n{Wrap(new string(' ', indent), text[end..].TrimStart(), indent)}";
    }
}
