using System.Text.RegularExpressions;

namespace Keelson.Architecture;

/// <summary><c>make mutants</c> takes too long to run after every change, so its list could go stale.</summary>
public sealed partial class MutantListTests
{
    [Test]
    public void Mutants_All_NameTextThatIsInTheSources()
    {
        string[][] mutants =
        [
            .. Repository.ReadText("tests/Raft.Tests/mutants.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Where(static line => !line.StartsWith('#')).Select(static line => Separator().Split(line)),
        ];
        Assert.That(mutants, Is.Not.Empty);
        Assert.That(
            from fields in mutants
            let text = fields[2].Replace(@"\|", "|", StringComparison.Ordinal)
            where !Repository.ReadText($"src/Raft/{fields[1]}").Contains(text, StringComparison.Ordinal)
            select fields[0],
            Is.Empty, "the code has changed: change its line in mutants.txt too");
    }

    [GeneratedRegex(@"(?<!\\)\|")]
    private static partial Regex Separator();
}
