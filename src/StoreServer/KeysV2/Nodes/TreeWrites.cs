using System.Text;

namespace Keelson.StoreServer.KeysV2.Nodes;

/// <summary>What each write does to the tree (etcd 3.5, apply_v2.go and v2store/store.go).</summary>
internal static class TreeWrites
{
    /// <summary>Makes the change that a request asks for; an error leaves the tree as it was.</summary>
    public static KeysResult Apply(TreeEditor editor, KeysRequest request) => request.Method switch
    {
        KeysMethod.Delete when request.IsCompared => CompareAndDelete(editor, request),
        KeysMethod.Delete => Delete(editor, request),
        KeysMethod.Post => Create(editor, request with
        {
            Path = NodePath.Join(request.Path, editor.NextIndex.ToString("D20", CultureInfo.InvariantCulture)),
        }),
        _ when request.PreviousExists == false => Create(editor, request),
        _ when request.IsCompared => CompareAndSwap(editor, request),
        _ when request.PreviousExists == true => Update(editor, request),
        _ => Set(editor, request),
    };

    private static KeysResult Set(TreeEditor editor, KeysRequest request)
    {
        (NodePlace? place, KeysError? error) = editor.Tree.Find(request.Path);
        if (place is null && (error!.Code != KeysErrorCode.KeyNotFound || request.IsRefresh))
        {
            return error!;
        }

        if (place is { IsRoot: true })
        {
            return RootIsReadOnly(editor);
        }

        return place is { Node.IsDirectory: true }
            ? new KeysError(KeysErrorCode.NotFile, request.Path, editor.Index)
            : Put(editor, request, KeysAction.Set, place);
    }

    private static KeysResult Create(TreeEditor editor, KeysRequest request)
    {
        (NodePlace? place, KeysError? error) = editor.Tree.Find(request.Path);
        return place is { IsRoot: true } ? RootIsReadOnly(editor)
            : place is not null ? new KeysError(KeysErrorCode.KeyExists, request.Path, editor.Index)
            : error!.Code != KeysErrorCode.KeyNotFound ? error
            : Put(editor, request, KeysAction.Create, null);
    }

    /// <summary>Puts a new node, also where a file was.</summary>
    private static KeysResult Put(TreeEditor editor, KeysRequest request, KeysAction action, NodePlace? replaced)
    {
        string[] names = NodePath.NamesOf(request.Path);
        NodePlace directory = names.SkipLast(1).Aggregate(
            NodePlace.Root, (parent, name) => editor.Tree.FindIn(parent, name) ?? AddDirectory(editor, parent, name));
        NodeValue kept = request.IsRefresh && replaced is not null ? replaced.Node.Value : default;
        var node = new Node
        {
            Created = editor.NextIndex,
            Modified = editor.NextIndex,
            Directory = request.IsDirectory ? editor.AddDirectory() : 0,
            Value = request.IsDirectory ? default
                : request.IsRefresh ? kept : editor.AddValue(request.Value.Span),
            Lifetime = Lifetime.Of(request.TtlSeconds, editor.Now),
        };
        var place = new NodePlace(request.Path, directory.Node.Directory, names[^1], node);
        return Record(editor, request, action, place, replaced?.Node);
    }

    private static NodePlace AddDirectory(TreeEditor editor, NodePlace parent, string name)
    {
        var node = new Node
        {
            Created = editor.NextIndex,
            Modified = editor.NextIndex,
            Directory = editor.AddDirectory(),
        };
        var place = new NodePlace(NodePath.Join(parent.Path, name), parent.Node.Directory, name, node);
        editor.Put(place, null);
        return place;
    }

    private static KeysResult Update(TreeEditor editor, KeysRequest request)
    {
        (NodePlace? place, KeysError? error) = editor.Tree.Find(request.Path);
        return place is { IsRoot: true } ? RootIsReadOnly(editor)
            : place is null ? error!
            : place.Node.IsDirectory && !request.Value.IsEmpty
                ? new KeysError(KeysErrorCode.NotFile, request.Path, editor.Index)
                : Change(editor, request, KeysAction.Update, place);
    }

    private static KeysResult CompareAndSwap(TreeEditor editor, KeysRequest request)
    {
        (NodePlace? place, KeysError? error) = editor.Tree.Find(request.Path);
        return place is { IsRoot: true } ? RootIsReadOnly(editor)
            : place is null ? error!
            : Compare(editor, request, place) ?? Change(editor, request, KeysAction.CompareAndSwap, place);
    }

    /// <summary>Updates a node in place, so it keeps its creation index.</summary>
    private static KeysResult Change(TreeEditor editor, KeysRequest request, KeysAction action, NodePlace place)
    {
        bool keepsValue = request.IsRefresh || place.Node.IsDirectory;
        Node node = place.Node with
        {
            Modified = editor.NextIndex,
            Value = keepsValue ? place.Node.Value : editor.AddValue(request.Value.Span),
            Lifetime = Lifetime.Of(request.TtlSeconds, editor.Now),
        };
        return Record(editor, request, action, place with { Node = node }, place.Node);
    }

    private static KeysEvent Record(
        TreeEditor editor, KeysRequest request, KeysAction action, NodePlace place, Node? previous)
    {
        editor.Put(place, previous);
        return editor.Record(new StoredEvent(action, place.Path, place.Node, previous)
        {
            Ttl = place.Node.Lifetime.SecondsLeft(editor.Now),
            PreviousTtl = previous?.Lifetime.SecondsLeft(editor.Now) ?? 0,
            IsRefresh = request.IsRefresh && previous is not null,
        });
    }

    private static KeysResult Delete(TreeEditor editor, KeysRequest request)
    {
        (NodePlace? place, KeysError? error) = editor.Tree.Find(request.Path);
        if (place is null or { IsRoot: true })
        {
            return error ?? RootIsReadOnly(editor);
        }

        if (place.Node.IsDirectory && !request.IsDirectory && !request.IsRecursive)
        {
            return new KeysError(KeysErrorCode.NotFile, place.Path, editor.Index);
        }

        return place.Node.IsDirectory && !request.IsRecursive && editor.Tree.List(place).Any()
            ? new KeysError(KeysErrorCode.DirectoryNotEmpty, place.Path, editor.Index)
            : Remove(editor, KeysAction.Delete, place);
    }

    private static KeysResult CompareAndDelete(TreeEditor editor, KeysRequest request)
    {
        (NodePlace? place, KeysError? error) = editor.Tree.Find(request.Path);
        return place is null
            ? error!
            : Compare(editor, request, place) ?? Remove(editor, KeysAction.CompareAndDelete, place);
    }

    private static KeysResult Remove(TreeEditor editor, KeysAction action, NodePlace place)
    {
        editor.Remove(place);
        var gone = new Node
        {
            Created = place.Node.Created,
            Modified = editor.NextIndex,
            Directory = place.Node.Directory,
        };
        return editor.Record(new StoredEvent(action, place.Path, gone, place.Node)
        {
            PreviousTtl = place.Node.Lifetime.SecondsLeft(editor.Now),
        });
    }

    /// <summary>Null when the node is the one that the request expects.</summary>
    private static KeysResult? Compare(TreeEditor editor, KeysRequest request, NodePlace place)
    {
        if (place.Node.IsDirectory)
        {
            return new KeysError(KeysErrorCode.NotFile, place.IsRoot ? "" : place.Path, editor.Index);
        }

        ReadOnlyMemory<byte> value = editor.Tree.Show(place.Path, place.Node, 0).Value!.Value;
        bool hasIndex = request.PreviousIndex == 0 || request.PreviousIndex == (ulong)place.Node.Modified;
        bool hasValue = request.PreviousValue.IsEmpty || request.PreviousValue.Span.SequenceEqual(value.Span);
        if (hasIndex && hasValue)
        {
            return null;
        }

        string values = $"[{Text(request.PreviousValue)} != {Text(value)}]";
        string indexes = $"[{request.PreviousIndex} != {place.Node.Modified}]";
        string cause = hasValue ? indexes : hasIndex ? values : $"{values} {indexes}";
        return new KeysError(KeysErrorCode.CompareFailed, cause, editor.Index);
    }

    private static string Text(ReadOnlyMemory<byte> value) => Encoding.UTF8.GetString(value.Span);

    private static KeysError RootIsReadOnly(TreeEditor editor) =>
        new(KeysErrorCode.RootIsReadOnly, NodePath.Root, editor.Index);
}
