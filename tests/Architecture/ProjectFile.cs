using System.Xml.Linq;

namespace Keelson.Architecture;

/// <summary>The references in a .csproj file.</summary>
internal sealed class ProjectFile
{
    public ProjectFile(string path, string text)
    {
        Path = path;
        XDocument document = XDocument.Parse(text);
        RootNamespace = document.Descendants("RootNamespace").FirstOrDefault()?.Value ?? Name;
        References = document.Descendants("ProjectReference")
            .Select(item => (string?)item.Attribute("Include") ?? "")
            .Select(include => System.IO.Path.GetFileNameWithoutExtension(include.Replace('\\', '/')))
            .ToList();
        Packages = document.Descendants("PackageReference").Concat(document.Descendants("FrameworkReference"))
            .Select(item => (string?)item.Attribute("Include") ?? "")
            .ToList();
    }

    /// <summary>Relative to the repository, with forward slashes.</summary>
    public string Path { get; }

    public string Name => System.IO.Path.GetFileNameWithoutExtension(Path);

    public string RootNamespace { get; }

    /// <summary>Relative to the repository.</summary>
    public string Folder => Path[..Path.LastIndexOf('/')];

    /// <summary>Names of the projects that this one references.</summary>
    public IReadOnlyList<string> References { get; }

    /// <summary>Packages and shared frameworks.</summary>
    public IReadOnlyList<string> Packages { get; }
}
