using System.IO.Enumeration;

namespace Keelson.Compatibility.Responses;

/// <summary>
/// Answers that are known to differ from the real server's, with reasons (testdata/answers/differences.txt). Each line
/// has a recording and a request's id, in which <c>*</c> matches any text, below a heading with the reason.
/// </summary>
internal sealed class KnownDifferences
{
    /// <summary>Differences below this heading do not count: no other server could give these responses.</summary>
    private const string NotCounted = "# cannot be equal:";

    /// <summary>Answers below this heading differ in some runs only.</summary>
    private const string Race = "# cannot be equal: a race";

    private readonly HashSet<string> _races = [];

    private readonly List<(string Pattern, bool Counts)> _entries = [];

    /// <param name="recording">The file's name without extension.</param>
    /// <param name="lines">Lines of the list.</param>
    public KnownDifferences(string recording, IEnumerable<string> lines)
    {
        bool counts = true;
        bool isRace = false;
        foreach (string line in lines)
        {
            string[] words = line.Split(' ', 2);
            if (line.StartsWith('#'))
            {
                counts = !line.StartsWith(NotCounted, StringComparison.Ordinal);
                isRace = line.StartsWith(Race, StringComparison.Ordinal);
            }
            else if (words[0] == recording)
            {
                _races.UnionWith(isRace ? [words[1]] : []);
                _entries.Add((words[1], counts));
            }
        }
    }

    /// <summary>Null if the request is not listed; else whether its response should be equal one day.</summary>
    public bool? Find(string id)
    {
        foreach ((string pattern, bool counts) in _entries)
        {
            if (Matches(pattern, id))
            {
                return counts;
            }
        }

        return null;
    }

    /// <summary>Entries without a matching difference.</summary>
    public IEnumerable<string> Without(IReadOnlyCollection<string> differing) => _entries
        .Select(entry => entry.Pattern)
        .Where(pattern => !_races.Contains(pattern) && !differing.Any(id => Matches(pattern, id)));

    private static bool Matches(string pattern, string id) =>
        FileSystemName.MatchesSimpleExpression(pattern, id, ignoreCase: false);
}
