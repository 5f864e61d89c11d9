namespace Keelson.Hosting.Flags;

/// <summary>Reads flags from the words of a command line, which is how machines store and exchange them.</summary>
internal static class FlagLine
{
    /// <summary>The user's arguments, plus the defaults that the user did not override.</summary>
    public static string[] Merge(IEnumerable<string> defaults, IReadOnlyList<string> given) =>
        [.. defaults.Where(flag => !given.Any(word => NameOf(word) == NameOf(flag))), .. given];

    /// <summary>The value of a flag among the words of a command line; null if it is not there.</summary>
    public static string? Find(IReadOnlyList<string> words, string name) =>
        FindAll(words, name) is [.., var last] ? last : null;

    public static IReadOnlyList<string> FindAll(IReadOnlyList<string> words, string name) =>
    [
        .. words.Select((word, index) => word == name ? words.ElementAtOrDefault(index + 1)
            : NameOf(word) == name ? word[(name.Length + 1)..]
            : null).OfType<string>(),
    ];

    /// <summary>Each flag with the words that follow it. A single value is joined to its name by "=".</summary>
    public static string[][] Group(IEnumerable<string> words)
    {
        List<List<string>> flags = [];
        foreach (string word in words)
        {
            if (word.StartsWith("--", StringComparison.Ordinal) || flags.Count == 0)
            {
                flags.Add([]);
            }

            flags[^1].Add(word);
        }

        // The parser takes "--name=" for a flag whose value is the next word.
        return
        [
            .. from flag in flags
               select flag is [var name, [_, ..] value] && name == NameOf(name) ? [$"{name}={value}"] : flag.ToArray(),
        ];
    }

    public static string NameOf(string flag) => flag.Split('=', 2)[0];

    public static bool IsTrue(IReadOnlyList<string> words, string name) =>
        "true".Equals(Find(words, name), StringComparison.OrdinalIgnoreCase);
}
