namespace Keelson.Cli.Flags;

/// <summary>
/// etcd's tools take a subcommand's flags before its name too, as in <c>etcd gateway --endpoints=... start</c>, because
/// cobra does. System.CommandLine takes them only after it.
/// </summary>
internal static class SubcommandOrder
{
    /// <summary>Parses a command line. If that fails, moves the subcommand in front of its flags.</summary>
    public static ParseResult Parse(Command root, string[] words)
    {
        ParseResult given = root.Parse(words);
        if (given.Errors.Count == 0)
        {
            return given;
        }

        Command group = root;
        int depth = 0;
        while (depth < words.Length && Find(group, words[depth]) is { } inner)
        {
            group = inner;
            depth++;
        }

        if (depth == 0 || depth == words.Length || !words[depth].StartsWith('-'))
        {
            return given;
        }

        // A flag's value may look like a subcommand, so each such word is tried.
        ParseResult[] moved =
        [
            .. Enumerable.Range(depth, words.Length - depth).Where(at => Find(group, words[at]) is not null)
                .Select(at => root.Parse([.. words[..depth], words[at], .. words[depth..at], .. words[(at + 1)..]])),
        ];
        return moved.MinBy(static result => result.Errors.Count) ?? given;
    }

    private static Command? Find(Command group, string name) =>
        group.Subcommands.FirstOrDefault(command => command.Name == name);
}
