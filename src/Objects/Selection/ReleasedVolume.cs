using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Selection;

/// <summary>
/// The volume of a deleted claim whose data a node still keeps, as a line of
/// <see cref="NodeDirectories.ReleasedAnnotation"/>.
/// </summary>
internal sealed record ReleasedVolume(string Name, string Namespace, string Claim)
{
    /// <summary>A node may write anything into its annotation, so only well-formed lines are taken.</summary>
    public static IEnumerable<ReleasedVolume> ListedBy(Node node)
    {
        string? list = node.Metadata.Annotations?.GetValueOrDefault(NodeDirectories.ReleasedAnnotation);
        foreach (string line in list?.Split('\n') ?? [])
        {
            if (line.Split(' ', '/') is [var name, var space, var claim])
            {
                yield return new ReleasedVolume(name, space, claim);
            }
        }
    }

    /// <summary>A claim gets only the data of the volume that it names, and of a claim with its own name.</summary>
    public Node? FindKeeper(IEnumerable<Node> nodes) => nodes.FirstOrDefault(node => ListedBy(node).Contains(this));
}
