using System.Text;
using Keelson.Store.Tree;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>
/// Changes the tree in <see cref="PendingSettings"/>. Each change has an index and an event, and whatever it removes is
/// freed later: values when no event needs them any more, the nodes of a directory in small steps.
/// </summary>
internal sealed class TreeEditor(PendingSettings settings, V2Time now)
{
    private TreeHead _head = TreeHead.Read(settings);

    public V2Time Now => now;

    /// <summary>The index of the last change.</summary>
    public long Index => _head.Index;

    /// <summary>The index that the next change has.</summary>
    public long NextIndex => _head.Index + 1;

    /// <summary>How many nodes have expired.</summary>
    public int Expired { get; private set; }

    /// <summary>The tree with all changes so far.</summary>
    public V2Tree Tree => new(settings, now);

    /// <summary>Stores a value under the next index.</summary>
    public V2Value AddValue(ReadOnlySpan<byte> value)
    {
        for (int start = 0, piece = 0; start < value.Length; start += TreeEntry.PayloadBytesMax, piece++)
        {
            int length = Math.Min(TreeEntry.PayloadBytesMax, value.Length - start);
            settings.Set(TreeSettings.Value(NextIndex, piece), value.Slice(start, length).ToArray());
        }

        return value.IsEmpty ? default : new V2Value(NextIndex, value.Length);
    }

    /// <summary>A number for a new directory.</summary>
    public long AddDirectory()
    {
        _head = _head with { LastDirectory = _head.LastDirectory + 1 };
        return _head.LastDirectory;
    }

    /// <summary>Stores a node at its location, replacing the one that is there.</summary>
    public void Put(V2LocatedNode located, V2StoredNode? previous)
    {
        Forget(located, previous);
        settings.Set(TreeSettings.Node(located.Parent, located.Name), located.Node.ToBytes());
        if (!located.Node.Lifetime.IsPermanent)
        {
            settings.Set(
                TreeSettings.Deadline(located.Node.Lifetime.Deadline, located.Parent, located.Name),
                Encoding.UTF8.GetBytes(located.Path));
        }

        if (previous is not null && previous.Value != located.Node.Value)
        {
            Free(previous.Value);
        }
    }

    /// <summary>Removes a node and everything below it.</summary>
    public void Remove(V2LocatedNode located)
    {
        Unlink(located);
        Free(located.Node.Value);
    }

    /// <summary>Ends a change: its event gets the next index, and the oldest event is dropped.</summary>
    public V2Event Record(StoredEvent change)
    {
        _head = _head with { Index = NextIndex };
        Invariant.Require(change.Node.Modified == _head.Index);
        Expired += change.Action == V2Action.Expire ? 1 : 0;
        settings.Set([.. TreeSettings.Head], _head.ToBytes());
        settings.Set(TreeSettings.Of(TreeSettings.Events, _head.Index), change.ToBytes());
        DropEvent(_head.Index - V2EventLog.EventsMax);
        return change.ToEvent(Tree) with { TreeIndex = _head.Index };
    }

    /// <summary>Frees some of the nodes below deleted directories.</summary>
    /// <param name="nodesMax">How many at most.</param>
    public void FreeDeleted(int nodesMax)
    {
        for (; nodesMax > 0; nodesMax--)
        {
            if (settings.Next(TreeSettings.Deleted) is not { } next
                || !next.Key.AsSpan().StartsWith(TreeSettings.Deleted))
            {
                return;
            }

            long directory = TreeSettings.NumberIn(next.Key, TreeSettings.Deleted.Length);
            var deleted = new V2LocatedNode("", 0, "", new V2StoredNode { Directory = directory });
            // Read at time zero, so that expired nodes are listed too: nothing else removes them.
            if (new V2Tree(settings, default).List(deleted).FirstOrDefault() is { } node)
            {
                FreeDeleted(node);
            }
            else
            {
                settings.Set(next.Key, null);
            }
        }
    }

    private void FreeDeleted(V2LocatedNode located)
    {
        Unlink(located);
        if (located.Node.Modified < V2EventLog.FirstOf(_head))
        {
            DropValue(located.Node.Value.Id);
        }
        else
        {
            Free(located.Node.Value);
        }
    }

    private void Unlink(V2LocatedNode located)
    {
        Forget(located, located.Node);
        settings.Set(TreeSettings.Node(located.Parent, located.Name), null);
        if (located.Node.IsDirectory)
        {
            settings.Set(TreeSettings.Of(TreeSettings.Deleted, located.Node.Directory), []);
        }
    }

    private void Forget(V2LocatedNode located, V2StoredNode? previous)
    {
        if (previous is { Lifetime.IsPermanent: false })
        {
            settings.Set(TreeSettings.Deadline(previous.Lifetime.Deadline, located.Parent, located.Name), null);
        }
    }

    /// <summary>
    /// A removed value is freed together with the last event that can show it, which is the next one.
    /// </summary>
    private void Free(V2Value value)
    {
        if (value.Id != 0)
        {
            settings.Set(TreeSettings.ReplacedBy(NextIndex, value.Id), []);
        }
    }

    private void DropEvent(long index)
    {
        if (index < 1)
        {
            return;
        }

        settings.Set(TreeSettings.Of(TreeSettings.Events, index), null);
        byte[] replaced = TreeSettings.Of(TreeSettings.Replaced, index);
        while (settings.Next(replaced) is { } next && next.Key.AsSpan().StartsWith(replaced))
        {
            settings.Set(next.Key, null);
            DropValue(TreeSettings.NumberIn(next.Key, replaced.Length));
        }
    }

    private void DropValue(long value)
    {
        for (int piece = 0; settings.Find(TreeSettings.Value(value, piece)) is not null; piece++)
        {
            settings.Set(TreeSettings.Value(value, piece), null);
        }
    }
}
