namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>A node and where it was found.</summary>
/// <param name="Parent">The number of its directory; 0 for the root.</param>
internal sealed record V2LocatedNode(string Path, long Parent, string Name, V2StoredNode Node)
{
    public static readonly V2LocatedNode Root =
        new(V2NodePath.Root, 0, "", new V2StoredNode { Directory = TreeHead.Root });

    public bool IsRoot => Parent == 0;
}
