using System.CommandLine;
using Keelson.Cli.Commands;
using Keelson.EtcdServer.Flags;

namespace Keelson.Cli.Tests.Manual;

/// <summary>Goal: the program's own parsers accept the commands, flags and defaults that the pages show.</summary>
public sealed class CommandTests
{
    private const string Start = "keelson ";
    private const string TableOfDefaults = "| flag | default";

    private static readonly RootCommand Root = Program.CreateCommands();

    /// <summary>Those of <c>keelson up</c> come first.</summary>
    private static readonly Option[] Options = [.. OptionsBelow(Root)];

    /// <summary>The store has its own parser. Its help shows each flag as <c>--name 'default'</c>.</summary>
    private static readonly string StoreHelp = HelpText.Full();

    private static readonly Dictionary<string, string> StoreDefaults = StoreHelp.Split('\n')
        .Select(static line => line.Split('\'', StringSplitOptions.TrimEntries))
        .Where(static parts => parts.Length > 2 && IsFlag(parts[0]))
        .ToDictionary(static parts => parts[0], static parts => parts[1]);

    [Test]
    public void Commands_InCodeBlocks_AreAccepted() => Assert.That(
        Errors(static page => page.Commands.Where(IsOurs).Select(static line => Refusal(line, isWhole: true))),
        Is.Empty);

    [Test]
    public void Commands_InProse_HaveKnownWordsAndFlags() => Assert.That(
        Errors(static page => page.Spans.Where(IsOurs).Select(static line => Refusal(line, isWhole: false))),
        Is.Empty);

    [Test]
    public void Flags_InProse_BelongToACommand() => Assert.That(
        Errors(static page => page.Spans.Where(IsFlag).SelectMany(static span => FlagsOf(span.Split(' ')))
            .Where(flag => Find(Options, flag) is null
                && !StoreHelp.Contains($" {flag} ", StringComparison.Ordinal) && !page.IsOfToolWith(flag))),
        Is.Empty);

    [Test]
    public void Defaults_InTables_AreThoseOfTheProgram()
    {
        Assert.That(ManualPage.All.SelectMany(WrongDefaults), Is.Not.Empty, "rows were found");
        Assert.That(Errors(WrongDefaults), Is.Empty);
    }

    [TestCase("keelson up --api-port 1  # --nonsense", true)]
    [TestCase("keelson kubeconfig > file", true)]
    [TestCase("keelson up --api-prot 1", false)]
    [TestCase("keelson up --api-port many", false)]
    [TestCase("keelson upp", false)]
    [TestCase("keelson backup", false)]
    [TestCase("keelson backup --file", false)]
    [TestCase("keelson store --name a", true)]
    [TestCase("keelson store --bind-address 0.0.0.0", false)]
    [TestCase("keelson store snapshot keep backup.db", false)]
    [TestCase("keelson install --print store --name a", true)]
    [TestCase("keelson install up --name a", false)]
    [TestCase("keelson setup --name a", false)]
    [TestCase("keelson join a:1 --token … --node-ip 10.0.0.1", true)]
    [TestCase("keelson join a:1 --token … --etcd-servers a", false)]
    public void Command_Sample_IsJudged(string line, bool isAccepted) =>
        Assert.That(Refusal(line, isWhole: true), isAccepted ? Is.Null : Is.Not.Null);

    [TestCase("| `--api-port` | `6443` |", true)]
    [TestCase("| `--api-port` | `443` |", false)]
    [TestCase("| `--api-port` | |", false)]
    [TestCase("| `--max-txn-ops`, `--api-port` | `128` |", false)]
    [TestCase("| `--election-timeout` | `1000` |", true)]
    [TestCase("| `--keep-pods` | |", true)]
    public void Default_Sample_IsJudged(string row, bool isRight) =>
        Assert.That(WrongDefault(row, Options), isRight ? Is.Null : Is.Not.Null);

    private static List<string> Errors(Func<ManualPage, IEnumerable<string?>> find) =>
    [
        .. ManualPage.AllWithReadmes
            .SelectMany(page => find(page).OfType<string>().Select(error => $"{page.Name}: {error}")),
    ];

    private static bool IsOurs(string line) =>
        line.StartsWith(Start, StringComparison.Ordinal) && !line.Contains("COMMAND", StringComparison.Ordinal);

    private static bool IsFlag(string word) => word.StartsWith("--", StringComparison.Ordinal);

    private static IEnumerable<string> FlagsOf(IEnumerable<string> words) =>
        words.Where(IsFlag).Select(static word => word.Split('=')[0]);

    /// <param name="line">A command line.</param>
    /// <param name="isWhole">False if it may lack arguments and values.</param>
    private static string? Refusal(string line, bool isWhole)
    {
        string[] words = line.Split([" #", " > ", " | "], StringSplitOptions.None)[0]
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..];
        return Refusals(words, isWhole && !line.Contains('…', StringComparison.Ordinal)).FirstOrDefault() is { } why
            ? $"{line}: {why}"
            : null;
    }

    private static IEnumerable<string> Refusals(string[] words, bool isWhole)
    {
        if (StoreCommand.FindFlags("keelson", words) is { } flags)
        {
            return OptionsReader.Read(flags, new Dictionary<string, string>(), static _ => "")
                is OptionsReading.Refuse refuse ? refuse.Faults : [];
        }

        ParseResult parsed = Root.Parse(words);
        Command command = parsed.CommandResult.Command;
        if (command.Name == "install" && parsed.Errors.Count == 0)
        {
            string role = parsed.GetRequiredValue<string>("command");
            return Refusals([role, .. parsed.GetValue<string[]>("flags") ?? []], isWhole);
        }

        if (command.Name == "setup" && parsed.Errors.Count == 0)
        {
            string[] line = parsed.GetValue<string[]>("flags") ?? [];
            return Refusals(line is ["join", ..] ? line : ["up", .. line], isWhole);
        }

        // An unknown flag is no error where it can pass for an argument. `join` hands its arguments on.
        string[] runs = command.Name != "join" ? []
            : words.Contains("--master") || words.Contains("--arbiter") ? ["up"] : ["node"];
        Option[] known =
        [
            .. command.Options, .. Root.Options,
            .. Root.Subcommands.Where(each => runs.Contains(each.Name)).SelectMany(static each => each.Options),
        ];
        return FlagsOf(words).Where(flag => Find(known, flag) is null).Concat(parsed.UnmatchedTokens)
            .Select(static word => $"{word} is unknown")
            .Concat(isWhole ? parsed.Errors.Select(static error => error.Message) : []);
    }

    /// <summary>Null for each row that is right. A heading "default of `keelson node`" selects that command.</summary>
    private static IEnumerable<string?> WrongDefaults(ManualPage page) =>
        from table in page.Prose.Split("\n\n")
        where table.StartsWith(TableOfDefaults, StringComparison.Ordinal)
        let rows = table.TrimEnd().Split('\n')
        let command = Root.Subcommands.FirstOrDefault(command => rows[0].Contains($"`{Start}{command.Name}`"))
        from row in rows.Skip(2)
        select WrongDefault(row, command is null ? Options : [.. command.Options]);

    private static string? WrongDefault(string row, Option[] options)
    {
        string[] cells = row.Replace("`", "", StringComparison.Ordinal).Split('|', StringSplitOptions.TrimEntries);
        return cells[1].Split(", ").Where(flag => DefaultOf(flag, options) != cells[2])
            .Select(flag => $"{flag} defaults to '{DefaultOf(flag, options)}', not to '{cells[2]}'")
            .FirstOrDefault();
    }

    /// <summary>Empty if the flag has no default or is off; null if there is no such flag.</summary>
    private static string? DefaultOf(string flag, Option[] options) => Find(options, flag) is not { } option
        ? StoreDefaults.GetValueOrDefault(flag)
        : (option.HasDefaultValue ? option.GetDefaultValue() : null) switch
        {
            null or false => "",
            true => "true",
            var value => Convert.ToString(value, CultureInfo.InvariantCulture),
        };

    private static Option? Find(IEnumerable<Option> options, string flag) =>
        options.FirstOrDefault(option => option.Name == flag || option.Aliases.Contains(flag));

    private static IEnumerable<Option> OptionsBelow(Command command) =>
        command.Options.Concat(command.Subcommands.SelectMany(OptionsBelow));
}
