namespace Keelson.Package.Tests.Releases;

/// <summary>The program and the libraries of one commit.</summary>
/// <param name="folder">Has all their files; null for what was built beside the tests.</param>
internal sealed class Build(string? folder)
{
    private static readonly string[] Projects =
        ["Cli", "Cluster", "Extensions", "Operators", "Testing", "Caching", "SignalR"];

    private readonly string[] _folders = folder is null ? [.. Projects.Select(OutputOf)] : [folder];

    public string Program => Find("keelson") ?? throw new FileNotFoundException($"no keelson.dll in {_folders[0]}");

    /// <summary>All libraries, with those of other makers.</summary>
    public IEnumerable<string> Libraries =>
        _folders.SelectMany(static each => Directory.GetFiles(each, "*.dll")).DistinctBy(Path.GetFileName);

    /// <summary>The file of an assembly; null if the build has none.</summary>
    public string? Find(string assembly) =>
        _folders.Select(each => Path.Combine(each, $"{assembly}.dll")).FirstOrDefault(File.Exists);

    private static string OutputOf(string project)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        return Path.Combine(own.Parent!.Parent!.FullName, $"Keelson.{project}", own.Name);
    }
}
