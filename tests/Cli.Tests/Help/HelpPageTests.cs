using System.CommandLine;
using Keelson.Cli.Help;
using Keelson.EtcdServer.Flags;

namespace Keelson.Cli.Tests.Help;

/// <summary>Goal: every help page is complete, fits a terminal, and has examples that parse.</summary>
internal sealed class HelpPageTests
{
    private static readonly RootCommand Root = Program.CreateCommands();

    private static IEnumerable<string> Paths => PathsBelow(Root, "");

    [TestCaseSource(nameof(Paths))]
    public void Page_Fits100Columns_AndDescribesEveryFlag(string path)
    {
        string page = Print($"{path} --help");
        Assert.That(page.Split('\n').Where(static line => line.Length > 100), Is.Empty);
        foreach (Option flag in Root.Parse(path).CommandResult.Command.Options.Append(Root.Options[0]))
        {
            Assert.That(page, flag.Hidden ? Does.Not.Contain(flag.Name) : Does.Match($@"\n  {flag.Name}[,\s]"));
            Assert.That(flag.Hidden || char.IsAsciiLetterUpper(flag.Description![0]), flag.Name);
        }
    }

    [Test]
    public void StorePage_Fits100Columns() =>
        Assert.That(HelpPage.Fit(HelpText.Full()).Split('\n').Where(static line => line.Length > 100), Is.Empty);

    [TestCase("up --help", @"Examples:.*Common flags:\n  --data-dir .*\nNetwork flags:.*\nAudit flags:\n  --audit")]
    [TestCase("--help", @"Cluster commands:\n  setup .*\n  up .*\nStore commands:\n  store ")]
    [TestCase("backup", @"Usage:\n  keelson backup \[flags\] <file>")]
    public void Page_HasItsSections_InOrder(string line, string pattern) =>
        Assert.That(Print(line), Does.Match($"(?s){pattern}"));

    [Test]
    public void Examples_AreAccepted() => Assert.That(
        from path in Paths
        from line in HelpMetadata.ExamplesOf(Root.Parse(path).CommandResult.Command)
        where line.StartsWith("keelson ", StringComparison.Ordinal)
        from error in Root.Parse([.. line.Split(" | ")[0].Split(' ').Skip(1).Select(FillIn)]).Errors
        select $"{line}: {error.Message}",
        Is.Empty);

    private static string FillIn(string word) =>
        word == "TOKEN" ? "abcdef.0123456789abcdef" : word == "HASH" ? $"sha256:{new string('0', 64)}" : word;

    private static IEnumerable<string> PathsBelow(Command command, string path) =>
        command.Subcommands.SelectMany(below => PathsBelow(below, $"{path} {below.Name}")).Prepend(path);

    private static string Print(string line)
    {
        using var output = new StringWriter();
        Root.Parse(line).Invoke(new InvocationConfiguration { Output = output, Error = TextWriter.Null });
        return $"{output}";
    }
}
