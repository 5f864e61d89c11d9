namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>Paths of nodes: clean ones, as Go's path.Clean leaves them, with a slash before each name.</summary>
internal static class V2NodePath
{
    public const string Root = "/";

    /// <summary>Without empty names, dots, and a slash at the end; ".." ends at the root.</summary>
    public static string Clean(string path)
    {
        var names = new List<string>();
        foreach (string name in path.Split('/'))
        {
            if (name == ".." && names.Count > 0)
            {
                names.RemoveAt(names.Count - 1);
            }
            else if (name is not ("" or "." or ".."))
            {
                names.Add(name);
            }
        }

        return Root + string.Join('/', names);
    }

    /// <summary>The names on a clean path; none for the root.</summary>
    public static string[] NamesOf(string path) => path == Root ? [] : path[1..].Split('/');

    public static string Join(string directory, string name) =>
        directory == Root ? Root + name : $"{directory}/{name}";

    /// <summary>Directories do not list such names, and recursive waits do not report their changes.</summary>
    public static bool IsHidden(string name) => name.StartsWith('_');

    /// <summary>Whether a clean path lies somewhere below another.</summary>
    public static bool IsBelow(string path, string directory) =>
        path.Length > directory.Length && path.StartsWith(directory, StringComparison.Ordinal)
        && (directory == Root || path[directory.Length] == '/');
}
