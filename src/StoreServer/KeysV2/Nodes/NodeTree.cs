using System.Text;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.KeysV2.Nodes;

/// <summary>
/// Reads the tree as of one state. A node past its TTL is not there, even if nobody has removed it yet.
/// </summary>
internal sealed class NodeTree(ISettings settings, KeysMoment now)
{
    public TreeHead Head { get; } = TreeHead.Read(settings);

    /// <summary>The node at a clean path, or the error that names the first thing in the way.</summary>
    public (NodePlace? Place, KeysError? Error) Find(string path)
    {
        NodePlace place = NodePlace.Root;
        foreach (string name in NodePath.NamesOf(path))
        {
            if (!place.Node.IsDirectory)
            {
                return (null, new KeysError(KeysErrorCode.NotDirectory, place.Path, Head.Index));
            }

            if (FindIn(place, name) is not { } next)
            {
                string missing = NodePath.Join(place.Path, name);
                return (null, new KeysError(KeysErrorCode.KeyNotFound, missing, Head.Index));
            }

            place = next;
        }

        return (place, null);
    }

    /// <summary>Null when the directory has no node of this name.</summary>
    public NodePlace? FindIn(NodePlace directory, string name) =>
        settings.Find(TreeSettings.Node(directory.Node.Directory, name)) is { } stored
            && Node.Read(stored) is { } node && !node.Lifetime.IsOver(now)
            ? new NodePlace(NodePath.Join(directory.Path, name), directory.Node.Directory, name, node)
            : null;

    /// <summary>The nodes of a directory in the order of their names.</summary>
    public IEnumerable<NodePlace> List(NodePlace directory)
    {
        byte[] prefix = TreeSettings.Of(TreeSettings.Nodes, directory.Node.Directory);
        foreach ((byte[] key, byte[] stored) in settings.List(prefix))
        {
            string name = Encoding.UTF8.GetString(key.AsSpan(prefix.Length));
            var node = Node.Read(stored);
            if (!node.Lifetime.IsOver(now))
            {
                yield return new NodePlace(
                    NodePath.Join(directory.Path, name), directory.Node.Directory, name, node);
            }
        }
    }

    public KeysResult Get(string path, bool isRecursive)
    {
        (NodePlace? place, KeysError? error) = Find(path);
        return place is null
            ? error!
            : new KeysEvent(KeysAction.Get, Show(place, isListed: true, isRecursive)) { TreeIndex = Head.Index };
    }

    /// <summary>A node without its children.</summary>
    /// <param name="path">Its path.</param>
    /// <param name="node">What is stored.</param>
    /// <param name="ttl">The seconds that it has left.</param>
    public ShownNode Show(string path, Node node, long ttl) => new(path)
    {
        Value = node.IsDirectory ? default(ReadOnlyMemory<byte>?) : ReadValue(node.Value),
        IsDirectory = node.IsDirectory,
        Expiration = node.Lifetime.Expiration,
        Ttl = ttl,
        Modified = node.Modified,
        Created = node.Created,
    };

    private ReadOnlyMemory<byte> ReadValue(NodeValue stored)
    {
        var value = new byte[stored.Bytes];
        int length = 0;
        for (int piece = 0; length < value.Length; piece++)
        {
            byte[]? bytes = settings.Find(TreeSettings.Value(stored.Id, piece));
            Invariant.Require(bytes is { Length: > 0 });
            bytes.CopyTo(value, length);
            length += bytes.Length;
        }

        return value;
    }

    private ShownNode Show(NodePlace place, bool isListed, bool isRecursive)
    {
        ShownNode shown = Show(place.Path, place.Node, place.Node.Lifetime.SecondsLeft(now));
        return isListed && place.Node.IsDirectory
            ? shown with
            {
                Nodes = List(place).Where(static node => !NodePath.IsHidden(node.Name))
                    .Select(node => Show(node, isRecursive, isRecursive)),
            }
            : shown;
    }
}
