namespace Keelson.Architecture.Rules;

/// <summary>
/// The floors (layers) of one namespace, lowest first; each lists folders, and files in the namespace's root.
/// </summary>
internal sealed class Floors(string name, params string[][] levels)
{
    /// <summary>The floor of root files that no floor lists, where everything is wired together.</summary>
    public const string Top = "";

    public string Namespace => name;

    /// <summary>Whether every folder may use the files on <see cref="Top"/>.</summary>
    public bool SharesTop { get; init; }

    public bool Contains(SourceFile file) =>
        file.Path.StartsWith("src/", StringComparison.Ordinal)
        && $"{NamespaceOf(file)}.".StartsWith($"{name}.", StringComparison.Ordinal);

    /// <summary>The folder that contains a file; null for a file in the namespace's root.</summary>
    public string? FolderOf(SourceFile file)
    {
        string[] below = NamespaceOf(file)[name.Length..].Split('.', StringSplitOptions.RemoveEmptyEntries);
        return below.Length == 0 ? null : below[0];
    }

    /// <summary>What a file is listed as. A partial type has one entry for all of its files.</summary>
    public string EntryOf(SourceFile file) => FolderOf(file) ?? FileOf(file.Name.Split('.')[0]);

    /// <summary>The entry under which a folder or a root type is listed.</summary>
    public string EntryOf(string folderOrType) => IsListed(folderOrType) ? folderOrType : FileOf(folderOrType);

    public bool IsListed(string place) => FloorOf(place) >= 0;

    public bool MayUse(string user, string used) =>
        user == used
        || FloorOf(used) < FloorOf(user)
        || (FloorOf(used) == FloorOf(user) && IsFile(user) && IsFile(used))
        || (SharesTop && used is Top && !IsFile(user));

    private static bool IsFile(string place) => place.Length == 0 || place.EndsWith(".cs", StringComparison.Ordinal);

    private static string NamespaceOf(SourceFile file) =>
        file.Folder.Length == 0 ? file.Project : $"{file.Project}.{file.Folder.Replace('/', '.')}";

    private string FileOf(string type) => IsListed($"{type}.cs") ? $"{type}.cs" : Top;

    private int FloorOf(string place) => Array.FindIndex(levels, level => level.Contains(place));
}
