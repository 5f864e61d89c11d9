using System.Text.RegularExpressions;
using Keelson.Support;

namespace Keelson.Package.Tests.Releases;

/// <summary>What the user pages and the samples of these sources show. It is read only to record a release.</summary>
internal static partial class UserManual
{
    private static IEnumerable<ManualPage> Pages =>
        ManualPage.AllWithReadmes.Where(static page => !ForDevelopers().IsMatch(page.Name));

    private static IEnumerable<string> Spans => Pages.SelectMany(static page => page.Spans);

    /// <summary>The samples' files, and the pages' blocks of C# that do not merely repeat an earlier text.</summary>
    public static List<(string Name, string Text)> ReadExamples()
    {
        List<(string Name, string Text)> examples =
        [
            .. Directory.GetFiles($"{ManualPage.Root}/samples", "*.cs", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
                .Select(static path => (Path.GetRelativePath(ManualPage.Root, path), File.ReadAllText(path))),
        ];
        foreach (ManualPage page in Pages)
        {
            foreach ((int index, string block) in page.Blocks("csharp").Index())
            {
                if (!examples.Exists(earlier => !LinesOf(block).Except(LinesOf(earlier.Text)).Any()))
                {
                    examples.Add(($"{page.Name} {index + 1}", block));
                }
            }
        }

        return examples;
    }

    /// <summary>Metrics and instruments between backticks. A name that ends with … stands for several.</summary>
    public static IEnumerable<string> ReadMetrics() => Spans.Where(static span => Metric().IsMatch(span));

    /// <summary>
    /// The public types and members whose names stand between backticks, in the form that <c>nameof</c> takes. Pages
    /// seldom say whose member they mean, so a name counts for each type that users meet.
    /// </summary>
    public static IEnumerable<string> ReadNames()
    {
        HashSet<string> named = [.. Spans.SelectMany(WordsOf)];
        HashSet<string> shown = [.. named, .. ReadExamples().SelectMany(static example => WordsOf(example.Text))];
        List<Match> lines =
        [
            .. from library in PackageFeed.Libraries
               from file in Directory.GetFiles($"{ManualPage.Root}/src/{library.Split('.')[1]}", "PublicAPI.*.txt")
               from line in File.ReadLines(file)
               select ApiLine().Match(line) into match
               where match.Success
               select match,
        ];
        List<string> types = [.. lines.Where(static line => !line.Groups["member"].Success).Select(TypeOf)];
        ILookup<string, Match> members = lines.Where(static line => line.Groups["member"].Success).ToLookup(TypeOf);
        List<string> met =
        [
            .. types.Where(type => IsIn(shown, type) || type.EndsWith("Extensions", StringComparison.Ordinal)),
        ];
        for (int next = 0; next < met.Count; next++)
        {
            HashSet<string> inSignatures =
                [.. from line in members[met[next]] from name in FullName().Matches(line.Value) select name.Value];
            met.AddRange([.. types.Where(type => inSignatures.Contains(type.Split('<')[0])).Except(met)]);
        }

        return types.Where(type => IsIn(named, type)).Concat(
            from type in met
            from line in members[type]
            let member = line.Groups["member"].Value
            where named.Contains(member) && member != ShortNameOf(type)
            select $"{type}.{member}");
    }

    private static bool IsIn(HashSet<string> words, string type) =>
        words.Contains(ShortNameOf(type).Replace("Attribute", "", StringComparison.Ordinal));

    private static string ShortNameOf(string type) => type.Split('<')[0].Split('.')[^1];

    private static string TypeOf(Match line) => TypeParameter().Replace(line.Groups["type"].Value, "");

    private static IEnumerable<string> WordsOf(string text) => Word().Matches(text).Select(static word => word.Value);

    private static string[] LinesOf(string text) =>
        text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    [GeneratedRegex(
        @"^(?:CHANGELOG|CONTRIBUTING|bench/|jepsen-like/"
        + @"|docs/(?:ARCHITECTURE|decisions/|extending|formats/|internals/|kinds|members|raft|tests))")]
    private static partial Regex ForDevelopers();

    [GeneratedRegex(
        @"^(?:(?:aggregator|apiserver|container|coredns|dotnet|etcd|keelson|kubelet|kubeproxy|prober|process|scheduler"
        + @"|storage|workqueue)_[a-z_]*…?|keelson\.(?:store|operator)\.[a-z.]+)$")]
    private static partial Regex Metric();

    /// <summary>A type, or one of its members, as the analyzer of public APIs lists it.</summary>
    [GeneratedRegex(
        @"^(?:[a-z]+ )*(?<type>Keelson(?:\.\w+)+?(?:<[\w, ]+>)?)"
        + @"(?:$|\.(?<member>[A-Z]\w*)(?:(?:<[\w, ]+>)?\(|\.get | = | -> ).*)")]
    private static partial Regex ApiLine();

    [GeneratedRegex(@"Keelson(?:\.\w+)+")]
    private static partial Regex FullName();

    [GeneratedRegex(@"(?<=[<,]) ?\w+")]
    private static partial Regex TypeParameter();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
