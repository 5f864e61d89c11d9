using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Directories;

/// <summary>The folder in which a node keeps its volumes. A node may write anything into that annotation.</summary>
internal sealed class DirectoryRoot
{
    private readonly string _path;

    private DirectoryRoot(string path) => _path = path;

    /// <summary>Null unless the node names an absolute path without ".." and control characters.</summary>
    public static DirectoryRoot? Of(Node node) => node.Annotation(NodeDirectories.RootAnnotation) is ['/', ..] path
        && !path.Any(char.IsControl) && !path.Split('/').Contains("..") ? new DirectoryRoot(path) : null;

    public string PathOf(string volume) => $"{_path}/{volume}";
}
