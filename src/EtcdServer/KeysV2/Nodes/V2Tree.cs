using System.Text;
using Keelson.Store.Mvcc;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>
/// Reads the tree as of one state. A node past its TTL is not there, even if nobody has removed it yet.
/// </summary>
internal sealed class V2Tree(ISettings settings, V2Time now)
{
    public TreeHead Head { get; } = TreeHead.Read(settings);

    /// <summary>The node at a clean path, or the error that names the first thing in the way.</summary>
    public (V2LocatedNode? Place, V2Error? Error) Find(string path)
    {
        V2LocatedNode located = V2LocatedNode.Root;
        foreach (string name in V2NodePath.NamesOf(path))
        {
            if (!located.Node.IsDirectory)
            {
                return (null, new V2Error(V2ErrorCode.NotDirectory, located.Path, Head.Index));
            }

            if (FindIn(located, name) is not { } next)
            {
                string missing = V2NodePath.Join(located.Path, name);
                return (null, new V2Error(V2ErrorCode.KeyNotFound, missing, Head.Index));
            }

            located = next;
        }

        return (located, null);
    }

    /// <summary>Null when the directory has no node of this name.</summary>
    public V2LocatedNode? FindIn(V2LocatedNode directory, string name) =>
        settings.Find(TreeSettings.Node(directory.Node.Directory, name)) is { } stored
            && V2StoredNode.Read(stored) is { } node && !node.Lifetime.IsExpired(now)
            ? new V2LocatedNode(V2NodePath.Join(directory.Path, name), directory.Node.Directory, name, node)
            : null;

    /// <summary>The nodes of a directory in the order of their names.</summary>
    public IEnumerable<V2LocatedNode> List(V2LocatedNode directory)
    {
        byte[] prefix = TreeSettings.Of(TreeSettings.Nodes, directory.Node.Directory);
        foreach ((byte[] key, byte[] stored) in settings.List(prefix))
        {
            string name = Encoding.UTF8.GetString(key.AsSpan(prefix.Length));
            var node = V2StoredNode.Read(stored);
            if (!node.Lifetime.IsExpired(now))
            {
                yield return new V2LocatedNode(
                    V2NodePath.Join(directory.Path, name), directory.Node.Directory, name, node);
            }
        }
    }

    public V2Result Get(string path, bool isRecursive)
    {
        (V2LocatedNode? located, V2Error? error) = Find(path);
        return located is null
            ? error!
            : new V2Event(V2Action.Get, ToView(located, isListed: true, isRecursive)) { TreeIndex = Head.Index };
    }

    /// <summary>A node without its children.</summary>
    /// <param name="ttl">The seconds that it has left.</param>
    public V2Node ToView(string path, V2StoredNode node, long ttl) => new(path)
    {
        Value = node.IsDirectory ? default(ReadOnlyMemory<byte>?) : ReadValue(node.Value),
        IsDirectory = node.IsDirectory,
        Expiration = node.Lifetime.Expiration,
        Ttl = ttl,
        Modified = node.Modified,
        Created = node.Created,
    };

    private ReadOnlyMemory<byte> ReadValue(V2Value stored)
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

    private V2Node ToView(V2LocatedNode located, bool isListed, bool isRecursive)
    {
        V2Node view = ToView(located.Path, located.Node, located.Node.Lifetime.SecondsLeft(now));
        return isListed && located.Node.IsDirectory
            ? view with
            {
                Nodes = List(located).Where(static node => !V2NodePath.IsHidden(node.Name))
                    .Select(node => ToView(node, isRecursive, isRecursive)),
            }
            : view;
    }
}
