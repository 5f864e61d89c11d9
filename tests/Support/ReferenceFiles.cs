namespace Keelson.Support;

/// <summary>Files from Kubernetes that tests compare with. They are not checked in: see docs/tests.md.</summary>
public static class ReferenceFiles
{
    private const string Variable = "KEELSON_REFERENCE";

    private static readonly string? Folder =
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } folder ? folder : null;

    /// <summary>The path of a file or folder; null if it is missing.</summary>
    public static string? Find(string name) =>
        Folder is not null && Path.Exists(Path.Combine(Folder, name)) ? Path.Combine(Folder, name) : null;

    /// <summary>The path of a file or folder. Skips the test if it is missing.</summary>
    public static string Require(string name) =>
        Find(name) ?? throw new IgnoreException($"{Variable} names no folder with their reference files");

    public static string Read(string name) => File.ReadAllText(Require(name));
}
