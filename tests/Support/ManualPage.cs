using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Keelson.Support;

/// <summary>A Markdown page, or one section of it.</summary>
/// <param name="Name">Relative to the repository.</param>
public sealed partial record ManualPage(string Name, string Text)
{
    private const string Prompt = "$ ";

    private static readonly string[] Tools = ["bench", "jepsen-like"];

    /// <summary>The repository's folder.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The pages at the root, and everything in docs.</summary>
    public static IReadOnlyList<ManualPage> All { get; } =
    [
        Read("README.md"), Read("CONTRIBUTING.md"), Read("SECURITY.md"), Read("CHANGELOG.md"),
        .. Directory.EnumerateFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal).Select(static path => Read(Path.GetRelativePath(Root, path))),
    ];

    /// <summary>The manual, and the README.md of each project and folder of code.</summary>
    public static IReadOnlyList<ManualPage> AllWithReadmes { get; } =
    [
        .. All,
        .. Directory.GetDirectories(Path.Combine(Root, "src")).Order(StringComparer.Ordinal)
            .Select(static path => Path.GetRelativePath(Root, path)).Concat(["samples", .. Tools])
            .Select(static folder => $"{folder}/README.md").Where(static name => File.Exists(Path.Combine(Root, name)))
            .Select(Read),
    ];

    /// <summary>The text without its code blocks.</summary>
    public string Prose => Block().Replace(Text, "");

    /// <summary>What the prose has between backticks.</summary>
    public IEnumerable<string> Spans =>
        Span().Matches(Prose).Select(static match => match.Groups[1].Value.Replace('\n', ' '));

    /// <summary>What a reader types: all of sh blocks, and what follows a prompt in console blocks.</summary>
    public IEnumerable<string> Commands =>
        Block().Matches(Text).SelectMany(static block => block.Groups["language"].Value switch
        {
            "sh" => Entries(block.Groups["code"].Value),
            "console" => Entries(block.Groups["code"].Value).Where(IsTyped)
                .Select(static line => line[Prompt.Length..]),
            _ => [],
        });

    /// <summary>The lines that console blocks show as output.</summary>
    public IEnumerable<string> Output => Blocks("console").SelectMany(Entries).Where(static line => !IsTyped(line));

    public static ManualPage Read(string name) => new(name, File.ReadAllText(Path.Combine(Root, name)));

    public IEnumerable<string> Blocks(string language) => Block().Matches(Text)
        .Where(block => block.Groups["language"].Value == language)
        .Select(static block => block.Groups["code"].Value);

    /// <summary>Whether this is the page of a tool whose code has that flag.</summary>
    public bool IsOfToolWith(string flag) => Tools.Any(tool =>
        (Name == "docs/store/verify.md" || Tools.Any(any => Name == $"{any}/README.md"))
        && Directory.EnumerateFiles(Path.Combine(Root, tool), "*.cs", SearchOption.AllDirectories)
            .Any(path => File.ReadAllText(path).Contains($"\"{flag}\"", StringComparison.Ordinal)));

    /// <summary>From a heading below the title to the next one.</summary>
    public ManualPage Section(string heading) => this with
    {
        Text = Text.Split("\n##")
            .Single(part => part.TrimStart('#').StartsWith($" {heading}\n", StringComparison.Ordinal)),
    };

    private static bool IsTyped(string line) => line.StartsWith(Prompt, StringComparison.Ordinal);

    private static IEnumerable<string> Entries(string code) =>
        Entry().Matches(code.Replace("\\\n", "", StringComparison.Ordinal)).Select(static match => match.Value);

    private static string FindRoot([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "..", ".."));

    [GeneratedRegex(@"^```(?<language>\w*)[^\n]*\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Span();

    /// <summary>A line, with its here-document if it has one.</summary>
    [GeneratedRegex(@"^(?:.*<<END\n(?s:.*?)^END$|.+)", RegexOptions.Multiline)]
    private static partial Regex Entry();
}
