using System.Globalization;

namespace Keelson.Architecture;

/// <summary>
/// Known violations, one per line: rule, path, subject, size, then "#" and the reason. The list may only shrink:
/// entries without a violation must be removed, and sizes lowered.
/// </summary>
internal sealed class ExceptionList
{
    public const string Path = "tests/Architecture/exceptions.txt";

    private readonly List<Entry> _entries;

    private ExceptionList(List<Entry> entries)
    {
        _entries = entries;
    }

    public static ExceptionList Parse(string text)
    {
        List<Entry> entries = [];
        foreach (string line in text.Split('\n').Where(line => line.Length > 0 && line[0] != '#'))
        {
            string[] halves = line.Split('#', 2);
            string[] words = halves[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (halves.Length < 2 || halves[1].Trim().Length < 10 || words.Length != 4)
            {
                throw new FormatException($"{Path}: expected \"rule path subject size # reason\", found \"{line}\"");
            }

            entries.Add(new Entry(words[0], words[1], words[2], int.Parse(words[3], CultureInfo.InvariantCulture)));
        }

        return new ExceptionList(entries);
    }

    /// <summary>Returns violations that are not listed, and entries that are outdated.</summary>
    public IReadOnlyList<string> Check(IEnumerable<RuleViolation> violations)
    {
        List<string> errors = [];
        List<Entry> open = [.. _entries];
        foreach (RuleViolation violation in violations)
        {
            Entry? entry = open.Find(candidate => candidate.Covers(violation));
            if (entry is null)
            {
                errors.Add(violation.ToString());
                continue;
            }

            open.Remove(entry);
            if (violation.Size < entry.Size)
            {
                errors.Add($"{Path}: {entry.Text}: now {violation.Size}: lower the listed size, it may only shrink");
            }
        }

        errors.AddRange(open.Select(entry => $"{Path}: {entry.Text}: offends no longer: remove the line"));
        return errors;
    }

    private sealed record Entry(string Rule, string Path, string Subject, int Size)
    {
        public string Text => $"{Rule} {Path} {Subject}";

        public bool Covers(RuleViolation violation) =>
            violation.Rule == Rule && violation.Path == Path && violation.Subject == Subject && violation.Size <= Size;
    }
}
