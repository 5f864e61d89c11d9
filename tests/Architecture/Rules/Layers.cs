namespace Keelson.Architecture.Rules;

/// <summary>
/// The layers of one namespace, lowest first; each lists folders, and files in the namespace's root.
/// </summary>
internal sealed class Layers(string name, params string[][] levels)
{
    /// <summary>The layer of root files that no layer lists; in most projects they wire everything together.</summary>
    public const string Top = "";

    public string Namespace => name;

    /// <summary>Folders that only group the files of <see cref="Top"/>, and so may use each other.</summary>
    public string[] TopFolders { get; init; } = [];

    public bool Contains(SourceFile file) =>
        file.Path.StartsWith("src/", StringComparison.Ordinal)
        && $"{NamespaceOf(file)}.".StartsWith($"{name}.", StringComparison.Ordinal);

    /// <summary>Whether a file is in the folder of another, or above it.</summary>
    public static bool Encloses(SourceFile outer, SourceFile inner) =>
        $"{NamespaceOf(inner)}.".StartsWith($"{NamespaceOf(outer)}.", StringComparison.Ordinal);

    /// <summary>The folder that contains a file; null for a file in the namespace's root.</summary>
    public string? FolderOf(SourceFile file) => FolderIn(NamespaceOf(file));

    /// <summary>The innermost listed folder in a qualified name, or else its first part below the namespace.</summary>
    public string? FolderIn(string qualified)
    {
        if (!qualified.StartsWith($"{name}.", StringComparison.Ordinal))
        {
            return null;
        }

        string[] parts = qualified[(name.Length + 1)..].Split('.');
        string folder = Enumerable.Range(1, parts.Length).Select(count => string.Join('/', parts[..count]))
            .LastOrDefault(IsListed, parts[0]);
        return TopFolders.Contains(folder) ? Top : folder;
    }

    /// <summary>
    /// What a file is listed as. A partial type has one entry for all of its files. A public type that must keep its
    /// namespace may be listed apart from its folder.
    /// </summary>
    public string EntryOf(SourceFile file) => FolderOf(file) switch
    {
        null => FileOf(file.Name.Split('.')[0]),
        var folder when IsListed($"{folder}/{file.Name}.cs") => $"{folder}/{file.Name}.cs",
        var folder => folder,
    };

    public bool IsListed(string place) => LayerOf(place) >= 0;

    public bool MayUse(string user, string used) =>
        user == used
        || LayerOf(used) < LayerOf(user)
        || (LayerOf(used) == LayerOf(user) && IsFile(user) && IsFile(used));

    private static bool IsFile(string place) => place.Length == 0 || place.EndsWith(".cs", StringComparison.Ordinal);

    private static string NamespaceOf(SourceFile file) =>
        file.Folder.Length == 0 ? file.Project : $"{file.Project}.{file.Folder.Replace('/', '.')}";

    private string FileOf(string type) => IsListed($"{type}.cs") ? $"{type}.cs" : Top;

    private int LayerOf(string place) => Array.FindIndex(levels, level => level.Contains(place));
}
