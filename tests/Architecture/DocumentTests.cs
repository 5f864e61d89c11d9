using System.Globalization;
using System.Text.RegularExpressions;

namespace Keelson.Architecture;

/// <summary>
/// Goal: what the pages refer to exists. Cli.Tests compares their commands, flags and limits with the program.
/// </summary>
public sealed partial class DocumentTests
{
    private const string Decisions = "docs/decisions";

    private static readonly string[] CodeFolders = ["src", "tests", "bench", "samples", "eng", "jepsen-like"];

    private static readonly ManualPage[] Pages =
    [
        .. ManualPage.All,
        .. CodeFolders.SelectMany(static folder => Repository.FilesBelow(folder, "*.md")).Select(ManualPage.Read),
    ];

    private static readonly string[] Records = [.. Repository.FilesBelow(Decisions, "0*.md")];

    [Test]
    public void Links_OfAllPages_LeadToFilesAndHeadings() => Assert.That(
        Errors(static page => Links(page).Where(link => !Leads(page.Name, link))),
        Is.Empty, "name the file's place from the page, and a heading as GitHub does");

    [Test]
    public void Pages_All_AreAtMostThreeClicksFromTheReadme()
    {
        HashSet<string> reached = ["README.md"];
        for (int click = 0; click < 3; click++)
        {
            reached.UnionWith(
            [
                .. Pages.Where(page => reached.Contains(page.Name))
                    .SelectMany(static page => Links(page).Select(link => Target(page.Name, link))),
            ]);
        }

        Assert.That(ManualPage.All.Select(static page => page.Name).Except(reached), Is.Empty, "link to these");
    }

    [Test]
    public void Pages_OfTheManual_AreInTheSitesContents()
    {
        string contents = File.ReadAllText(Path.Combine(Repository.Root, "eng/docs/manual/toc.yml"));
        Assert.That(
            ManualPage.All.Select(static page => page.Name)
                .Where(static name => Path.GetDirectoryName(name) is not ("" or Decisions or "docs/formats"))
                .Where(name => !contents.Contains($"/{name}\n", StringComparison.Ordinal)),
            Is.Empty,
            "add these to eng/docs/manual/toc.yml");
    }

    [Test]
    public void Names_InPages_AreInTheSources() => Assert.That(
        Errors(static page => page.Spans.SelectMany(CodeNames.UnknownIn)),
        Is.Empty, "a type or member was renamed: rename it in the page too");

    [Test]
    public void Variables_InPages_AreInTheSources() => Assert.That(
        Errors(static page => UnknownVariables(page.Text)), Is.Empty, "no source file or script has this variable");

    [Test]
    public void Labels_InPages_AreInTheProduct() => Assert.That(
        Errors(OwnLabels.UnknownIn), Is.Empty, "no string below src has this label, annotation, key or instrument");

    [Test]
    public void Metrics_InPages_AreInTheProduct() => Assert.That(
        Errors(static page => page.Spans.Where(static span => Metric().IsMatch(span) && !IsMetric(span))),
        Is.Empty, "no source file has this metric; `prefix_…` stands for several");

    /// <summary>Package.Tests asks idle servers, which lack the metrics of nodes, webhooks and other options.</summary>
    [Test]
    public void Metrics_InTheManualOfTheRelease_AreInTheProduct()
    {
        string list = Repository.FilesBelow("tests/Package.Tests/Releases", "named-metrics.txt").Single();
        IEnumerable<string> lost = Repository.ReadText(list).TrimEnd().Split('\n').Where(static name =>
            name.Contains('.', StringComparison.Ordinal)
                ? OwnLabels.UnknownIn(new ManualPage("release", $"`{name}`")).Any()
                : !IsMetric(name));
        Assert.That(lost, Is.Empty, "users' dashboards and alerts rely on these: keep them");
    }

    [Test]
    public void Paths_InPages_Exist() => Assert.That(
        Errors(static page => PathInCode().Matches(page.Text).Select(static match => match.Value)
            .Where(static path => !Path.Exists(Path.Combine(Repository.Root, path)))),
        Is.Empty, "a file or folder was moved: change the page too");

    [Test]
    public void MakeCommands_InPages_AreInTheMakefile() => Assert.That(
        Errors(static page => page.Spans.Concat(page.Commands)
            .Where(static line => line.StartsWith("make ", StringComparison.Ordinal) && !IsInMakefile(line))),
        Is.Empty, "the Makefile has no such target, or the target no such variable");

    [Test]
    public void Variables_ExportedForEtcdctl_AreNotFlagsToo() => Assert.That(
        Errors(static page => page.Blocks("sh").Concat(page.Blocks("console"))
            .SelectMany(static block => Shadowed().Matches(block)).Select(static match => match.Groups[1].Value)),
        Is.Empty, "etcdctl refuses that: write ETCDCTL_NAME=VALUE in front of the command");

    [Test]
    public void Citations_InSources_NamePagesAndDecisionsThatExist()
    {
        IEnumerable<string> broken =
            from folder in CodeFolders
            from path in Repository.FilesBelow(folder, "*.cs")
            where !path.EndsWith($"/{nameof(DocumentTests)}.cs", StringComparison.Ordinal)
            from match in Citation().Matches(Repository.ReadText(path))
            where match.Groups[1].Success
                ? int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) > Records.Length
                : !Repository.Exists(match.Value)
            select $"{path}: {match.Value}";
        Assert.That(broken, Is.Empty, "a page was moved: change the comment too");
    }

    [Test]
    public void Decisions_All_AreNumberedIndexedAndWeighAlternatives()
    {
        string index = Repository.ReadText($"{Decisions}/README.md");
        foreach ((int place, string path) in Records.Index())
        {
            string name = Path.GetFileName(path);
            string text = Repository.ReadText(path);
            string title = text.Split('\n')[0].Split(". ", 2)[^1];
            Assert.That(name, Does.StartWith($"{place + 1:D4}-"), "records are numbered without gaps or repeats");
            Assert.That(text, Does.StartWith($"# {place + 1}. "), name);
            Assert.That(text, Does.Contain("\n## Alternatives\n").And.Contain("\n## Consequences\n"), name);
            Assert.That(index, Does.Contain($"\n{place + 1}. [{title}]({name})"), "list it in the index");
        }
    }

    [Test]
    public void Packages_All_AreOnTheirPage()
    {
        string used = Repository.ReadText($"{Decisions}/packages.md").Split("\n## ")[0];
        IEnumerable<string> listed = used.Split('\n').Where(static line => line.StartsWith('|')).Skip(2)
            .SelectMany(static row => row.Split('|')[1].Split(',', StringSplitOptions.TrimEntries));
        IEnumerable<string> packages = Package().Matches(Repository.ReadText("Directory.Packages.props"))
            .Select(static match => match.Groups[1].Value);
        Assert.That(listed, Is.EquivalentTo(packages), $"{Decisions}/packages.md says what each package is for");
    }

    [TestCase("docs/raft.md", "formats/log.md", true)]
    [TestCase("docs/raft.md", "formats/none.md", false)]
    [TestCase("docs/formats/log.md", "../raft.md#forwarding", true)]
    [TestCase("docs/formats/log.md", "../raft.md#backwarding", false)]
    [TestCase("docs/raft.md", "#rules-and-their-tests", true)]
    [TestCase("README.md", "src/Store", true)]
    public void Link_Sample_IsJudged(string page, string link, bool leads) =>
        Assert.That(Leads(page, link), Is.EqualTo(leads));

    [TestCase("make fuzz SECONDS=5 TARGET=dns  # a comment", true)]
    [TestCase("make fuzz KIND=cluster", false)]
    [TestCase("make fuz", false)]
    [TestCase("make chaos STEPS=\"found:3 force:1\"", true)]
    [TestCase("make bench CASE=sets NODES=5", true)]
    [TestCase("make bench CASE=set", false)]
    public void MakeCommand_Sample_IsJudged(string line, bool exists) =>
        Assert.That(IsInMakefile(line), Is.EqualTo(exists));

    [TestCase("etcd_server_has_leader", true)]
    [TestCase("etcd_server_has_…", true)]
    [TestCase("etcd_server_has", false)]
    [TestCase("etcd_server_lacks_…", false)]
    public void Metric_Sample_IsJudged(string name, bool exists) => Assert.That(IsMetric(name), Is.EqualTo(exists));

    [TestCase("KeyValueStore.OpenInMemory()", true)]
    [TestCase("KeyValueStore.OpenInTheAir()", false)]
    [TestCase("KeyValueStore.TakeReady()", false)]
    [TestCase("StoreError.Compacted", true)]
    [TestCase("StoreError.HistoryRetention", false)]
    [TestCase("RouteSettings.Port", true)]
    [TestCase("new StoreOptions().Within(bytes)", true)]
    [TestCase("new StoreOptions().TakeReady()", false)]
    [TestCase("builder.Services.AddKeelsonStore(\"Nowhere\")", true)]
    [TestCase("builder.Services.AddKeelsonShop(store)", false)]
    [TestCase("IValueSerializer<T>", true)]
    [TestCase("IValueSerialiser<T>", false)]
    [TestCase("IValueSerializer<Shipwreck>", false)]
    [TestCase("[CustomKin]", false)]
    [TestCase("Cli.Tests", true)]
    [TestCase("Keelson.Cel.dll", true)]
    [TestCase("Keelson.Transaction", false)]
    [TestCase("Etcd.Tests", false)]
    public void Name_Sample_IsJudged(string span, bool exists) =>
        Assert.That(CodeNames.UnknownIn(span), exists ? Is.Empty : Is.Not.Empty);

    [TestCase("a.cs", "    /// <summary>Gone</summary>\nint kept; // Gone\nGet(\"http://host\");")]
    [TestCase("a.sh", "# Gone\nint kept # Gone\n${#Get} http host")]
    public void Words_InComments_DoNotCount(string path, string text) =>
        Assert.That(SourceWords.Of(path, text), Is.EquivalentTo(["int", "kept", "Get", "http", "host"]));

    [TestCase("KEELSON_WITHOUT_PEERS=1 make test", true)]
    [TestCase("KEELSON_WITHOUT_PEER=1 make test", false)]
    public void Variable_Sample_IsJudged(string text, bool exists) =>
        Assert.That(UnknownVariables(text), exists ? Is.Empty : Is.Not.Empty);

    [TestCase("`simulated.keelson/node=true`", true)]
    [TestCase("`volumes.keelson/node`", false)]
    [TestCase("`main.simulated.keelson/run-for`", true)]
    [TestCase("`simulated.keelson/miss…`", true)]
    [TestCase("`simulated.keelson/miss`", false)]
    [TestCase("`keelson.store.puts`", true)]
    [TestCase("`keelson.store.gets`", false)]
    [TestCase("| `simulated.keelson/…` | example |\n|---|---|\n| `run-for`, `exit-code` | `2s` |", true)]
    [TestCase("| `simulated.keelson/…` | example |\n|---|---|\n| `run-for`, `exit-status` | `2s` |", false)]
    public void Label_Sample_IsJudged(string text, bool exists) =>
        Assert.That(OwnLabels.UnknownIn(new ManualPage("sample", text)), exists ? Is.Empty : Is.Not.Empty);

    private static IEnumerable<string> UnknownVariables(string text) =>
        Variable().Matches(text).Select(static match => match.Value).Where(static name => !SourceWords.Contain(name));

    private static IEnumerable<string> Errors(Func<ManualPage, IEnumerable<string>> find) =>
        [.. Pages.SelectMany(page => find(page).Select(error => $"{page.Name}: {error}"))];

    /// <summary>
    /// A metric's name appears in the sources either whole, or split into a shared prefix and the rest.
    /// </summary>
    private static bool IsMetric(string name) => name.EndsWith('…')
        ? SourceWords.Product.Any(word => word.StartsWith(name[..^1], StringComparison.Ordinal))
        : SourceWords.Product.Contains(name) || Enumerable.Range(1, name.Length - 1).Any(cut => name[cut - 1] == '_'
            && SourceWords.Product.Contains(name[..cut]) && SourceWords.Product.Contains(name[cut..]));

    private static bool IsInMakefile(string line)
    {
        // The words of a quoted value are no variables.
        line = string.Concat(line.Split('"').Where(static (_, position) => position % 2 == 0));
        string[] words = line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string? rule = Repository.ReadText("Makefile").Split("\n\n")
            .FirstOrDefault(each => each.StartsWith($"{words[1]}:", StringComparison.Ordinal));
        if (words[1] == "bench")
        {
            // A case's script names its variables.
            string name = Array.Find(words, static word => word.Split('=')[0] == "CASE")?[5..] ?? "store";
            string script = $"bench/cases/{name}.sh";
            rule = Repository.Exists(script) ? rule + Repository.ReadText(script) : null;
        }

        return rule is not null && words[2..].All(word => rule.Contains(word.Split('=')[0], StringComparison.Ordinal));
    }

    private static IEnumerable<string> Links(ManualPage page) => Link().Matches(page.Prose)
        .Select(static match => match.Groups[1].Value)
        .Where(static link => !link.Contains("://", StringComparison.Ordinal));

    /// <summary>The linked file, relative to the repository.</summary>
    private static string Target(string page, string link) => link.StartsWith('#')
        ? page
        : Path.GetRelativePath(
            Repository.Root, Path.Combine(Repository.Root, Path.GetDirectoryName(page)!, link.Split('#')[0]));

    private static bool Leads(string page, string link)
    {
        string target = Target(page, link);
        return Path.Exists(Path.Combine(Repository.Root, target))
            && (link.Split('#') is not [_, var heading] || Headings(target).Contains(heading));
    }

    private static IEnumerable<string> Headings(string page) => Heading().Matches(ManualPage.Read(page).Prose)
        .Select(static match => Dropped().Replace(match.Groups[1].Value.ToLowerInvariant(), "").Replace(' ', '-'));

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\bKEELSON_\w+")]
    private static partial Regex Variable();

    [GeneratedRegex("^(?:etcd|keelson|apiserver|kubeproxy|coredns|process|dotnet)_[a-z_]*…?$")]
    private static partial Regex Metric();

    [GeneratedRegex(@"(?<=[` ])(?:src|tests|eng|bench|samples|docs|jepsen-like)/[\w./-]*\w")]
    private static partial Regex PathInCode();

    [GeneratedRegex(@"docs/[\w/-]+\.md|decision (\d+)")]
    private static partial Regex Citation();

    [GeneratedRegex("<(?:PackageVersion|GlobalPackageReference) Include=\"([^\"]+)\"")]
    private static partial Regex Package();

    /// <summary>A variable, and in the same block a command with the flag of that name.</summary>
    [GeneratedRegex(
        @"export [^\n]*ETCDCTL_(\w+)=.*etcdctl [^\n]*--\1\b", RegexOptions.Singleline | RegexOptions.IgnoreCase)]
    private static partial Regex Shadowed();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Dropped();
}
