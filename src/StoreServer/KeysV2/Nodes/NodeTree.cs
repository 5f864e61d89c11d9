using System.Text;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.KeysV2.Nodes;

/// <summary>
/// Reads the tree as of one state. A node past its TTL is not there, even if nobody has removed it yet.
/// </summary>
internal sealed class NodeTree(ISettings settings, KeysTime now)
{
    public TreeHead Head { get; } = TreeHead.Read(settings);

    /// <summary>The node at a clean path, or the error that names the first thing in the way.</summary>
    public (LocatedNode? Place, KeysError? Error) Find(string path)
    {
        LocatedNode located = LocatedNode.Root;
        foreach (string name in NodePath.NamesOf(path))
        {
            if (!located.Node.IsDirectory)
            {
                return (null, new KeysError(KeysErrorCode.NotDirectory, located.Path, Head.Index));
            }

            if (FindIn(located, name) is not { } next)
            {
                string missing = NodePath.Join(located.Path, name);
                return (null, new KeysError(KeysErrorCode.KeyNotFound, missing, Head.Index));
            }

            located = next;
        }

        return (located, null);
    }

    /// <summary>Null when the directory has no node of this name.</summary>
    public LocatedNode? FindIn(LocatedNode directory, string name) =>
        settings.Find(TreeSettings.Node(directory.Node.Directory, name)) is { } stored
            && Node.Read(stored) is { } node && !node.Lifetime.IsExpired(now)
            ? new LocatedNode(NodePath.Join(directory.Path, name), directory.Node.Directory, name, node)
            : null;

    /// <summary>The nodes of a directory in the order of their names.</summary>
    public IEnumerable<LocatedNode> List(LocatedNode directory)
    {
        byte[] prefix = TreeSettings.Of(TreeSettings.Nodes, directory.Node.Directory);
        foreach ((byte[] key, byte[] stored) in settings.List(prefix))
        {
            string name = Encoding.UTF8.GetString(key.AsSpan(prefix.Length));
            var node = Node.Read(stored);
            if (!node.Lifetime.IsExpired(now))
            {
                yield return new LocatedNode(
                    NodePath.Join(directory.Path, name), directory.Node.Directory, name, node);
            }
        }
    }

    public KeysResult Get(string path, bool isRecursive)
    {
        (LocatedNode? located, KeysError? error) = Find(path);
        return located is null
            ? error!
            : new KeysEvent(KeysAction.Get, ToView(located, isListed: true, isRecursive)) { TreeIndex = Head.Index };
    }

    /// <summary>A node without its children.</summary>
    /// <param name="ttl">The seconds that it has left.</param>
    public NodeView ToView(string path, Node node, long ttl) => new(path)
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

    private NodeView ToView(LocatedNode located, bool isListed, bool isRecursive)
    {
        NodeView view = ToView(located.Path, located.Node, located.Node.Lifetime.SecondsLeft(now));
        return isListed && located.Node.IsDirectory
            ? view with
            {
                Nodes = List(located).Where(static node => !NodePath.IsHidden(node.Name))
                    .Select(node => ToView(node, isRecursive, isRecursive)),
            }
            : view;
    }
}
