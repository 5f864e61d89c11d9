namespace Keelson.StoreServer.KeysV2.Nodes;

/// <summary>A node and where it was found.</summary>
/// <param name="Parent">The number of its directory; 0 for the root.</param>
internal sealed record LocatedNode(string Path, long Parent, string Name, Node Node)
{
    public static readonly LocatedNode Root = new(NodePath.Root, 0, "", new Node { Directory = TreeHead.Root });

    public bool IsRoot => Parent == 0;
}
