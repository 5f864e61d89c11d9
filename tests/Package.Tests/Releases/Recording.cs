namespace Keelson.Package.Tests.Releases;

/// <summary>The files that say what a release has promised, in a folder that is named after its version.</summary>
internal static class Recording
{
    private const string Heading = "== ";

    private static readonly string Folder =
        Directory.GetDirectories(Path.Combine(Shell.Repository, "tests/Package.Tests/Releases/testdata")).Single();

    public static string Release => Path.GetFileName(Folder);

    public static string[] ReadLines(string file) => File.ReadAllLines(Path.Combine(Folder, file));

    public static void WriteList(string file, IEnumerable<string> lines) =>
        File.WriteAllLines(Path.Combine(Folder, file), lines.Distinct().Order(StringComparer.Ordinal));

    /// <summary>The text below each heading. What precedes the first heading is a comment.</summary>
    public static Dictionary<string, string> ReadSections(string file) =>
        $"\n{File.ReadAllText(Path.Combine(Folder, file))}".Split($"\n{Heading}").Skip(1)
            .Select(static section => section.Split('\n', 2))
            .ToDictionary(static parts => parts[0], static parts => parts[1]);

    public static void WriteSections(string file, IEnumerable<(string Name, string Text)> sections) =>
        File.WriteAllText(
            Path.Combine(Folder, file),
            string.Join('\n', sections.Select(static section => $"{Heading}{section.Name}\n{section.Text}")));
}
