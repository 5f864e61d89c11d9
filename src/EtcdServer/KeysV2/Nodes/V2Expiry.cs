using System.Text;
using Keelson.Store.Mvcc;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>Removes nodes past their TTL, each with an event of its own.</summary>
internal static class V2Expiry
{
    private const int DirectoryOffset = sizeof(long);

    /// <summary>The first deadline in cluster time; null when nothing ever expires.</summary>
    public static long? FindFirst(ISettings settings) =>
        settings.Next(TreeSettings.Deadlines) is { } next && next.Key.AsSpan().StartsWith(TreeSettings.Deadlines)
            ? TreeSettings.NumberIn(next.Key, TreeSettings.Deadlines.Length)
            : null;

    /// <summary>Removes the nodes that are due, in order of expiry.</summary>
    /// <param name="settings">What <paramref name="editor"/> changes.</param>
    /// <param name="editor">Changes the tree.</param>
    /// <param name="nodesMax">How many at most.</param>
    public static void RemoveDue(PendingSettings settings, TreeEditor editor, int nodesMax)
    {
        while (nodesMax-- > 0 && FindFirst(settings) <= editor.Now.ClusterMilliseconds)
        {
            KeyValuePair<byte[], byte[]> due = settings.Next(TreeSettings.Deadlines)!.Value;
            string path = Encoding.UTF8.GetString(due.Value);
            long directory = TreeSettings.NumberIn(due.Key, TreeSettings.Deadlines.Length + DirectoryOffset);
            // Read at time zero, so that the expired node is still found.
            V2LocatedNode? located = new V2Tree(settings, default).Find(path).Place;
            if (located?.Parent == directory)
            {
                Remove(editor, located);
            }
            else
            {
                // The node's directory was deleted, and perhaps made again.
                settings.Set(due.Key, null);
            }
        }
    }

    /// <summary>Removes what is due on the way to a path, so that a write there finds it gone.</summary>
    public static void RemoveOn(string path, PendingSettings settings, TreeEditor editor)
    {
        V2LocatedNode? located = V2LocatedNode.Root;
        foreach (string name in V2NodePath.NamesOf(path))
        {
            located = located.Node.IsDirectory ? new V2Tree(settings, default).FindIn(located, name) : null;
            if (located is null)
            {
                return;
            }

            if (located.Node.Lifetime.IsExpired(editor.Now))
            {
                Remove(editor, located);
                return;
            }
        }
    }

    private static void Remove(TreeEditor editor, V2LocatedNode located)
    {
        editor.Remove(located);
        var gone = new V2StoredNode
        {
            Created = located.Node.Created,
            Modified = editor.NextIndex,
            Directory = located.Node.Directory,
        };
        editor.Record(new StoredEvent(V2Action.Expire, located.Path, gone, located.Node)
        {
            PreviousTtl = located.Node.Lifetime.SecondsLeft(editor.Now),
        });
    }
}
