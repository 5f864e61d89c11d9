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
        (LocatedNode? located, KeysError? error) = editor.Tree.Find(request.Path);
        if (located is null && (error!.Code != KeysErrorCode.KeyNotFound || request.IsRefresh))
        {
            return error!;
        }

        if (located is { IsRoot: true })
        {
            return RootIsReadOnly(editor);
        }

        return located is { Node.IsDirectory: true }
            ? new KeysError(KeysErrorCode.NotFile, request.Path, editor.Index)
            : Put(editor, request, KeysAction.Set, located);
    }

    private static KeysResult Create(TreeEditor editor, KeysRequest request)
    {
        (LocatedNode? located, KeysError? error) = editor.Tree.Find(request.Path);
        return located is { IsRoot: true } ? RootIsReadOnly(editor)
            : located is not null ? new KeysError(KeysErrorCode.KeyExists, request.Path, editor.Index)
            : error!.Code != KeysErrorCode.KeyNotFound ? error
            : Put(editor, request, KeysAction.Create, null);
    }

    /// <summary>Puts a new node, also where a file was.</summary>
    private static KeysResult Put(TreeEditor editor, KeysRequest request, KeysAction action, LocatedNode? replaced)
    {
        string[] names = NodePath.NamesOf(request.Path);
        LocatedNode directory = names.SkipLast(1).Aggregate(
            LocatedNode.Root, (parent, name) => editor.Tree.FindIn(parent, name) ?? AddDirectory(editor, parent, name));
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
        var located = new LocatedNode(request.Path, directory.Node.Directory, names[^1], node);
        return Record(editor, request, action, located, replaced?.Node);
    }

    private static LocatedNode AddDirectory(TreeEditor editor, LocatedNode parent, string name)
    {
        var node = new Node
        {
            Created = editor.NextIndex,
            Modified = editor.NextIndex,
            Directory = editor.AddDirectory(),
        };
        var located = new LocatedNode(NodePath.Join(parent.Path, name), parent.Node.Directory, name, node);
        editor.Put(located, null);
        return located;
    }

    private static KeysResult Update(TreeEditor editor, KeysRequest request)
    {
        (LocatedNode? located, KeysError? error) = editor.Tree.Find(request.Path);
        return located is { IsRoot: true } ? RootIsReadOnly(editor)
            : located is null ? error!
            : located.Node.IsDirectory && !request.Value.IsEmpty
                ? new KeysError(KeysErrorCode.NotFile, request.Path, editor.Index)
                : Change(editor, request, KeysAction.Update, located);
    }

    private static KeysResult CompareAndSwap(TreeEditor editor, KeysRequest request)
    {
        (LocatedNode? located, KeysError? error) = editor.Tree.Find(request.Path);
        return located is { IsRoot: true } ? RootIsReadOnly(editor)
            : located is null ? error!
            : Compare(editor, request, located) ?? Change(editor, request, KeysAction.CompareAndSwap, located);
    }

    /// <summary>Updates a node in place, so it keeps its creation index.</summary>
    private static KeysResult Change(TreeEditor editor, KeysRequest request, KeysAction action, LocatedNode located)
    {
        bool keepsValue = request.IsRefresh || located.Node.IsDirectory;
        Node node = located.Node with
        {
            Modified = editor.NextIndex,
            Value = keepsValue ? located.Node.Value : editor.AddValue(request.Value.Span),
            Lifetime = Lifetime.Of(request.TtlSeconds, editor.Now),
        };
        return Record(editor, request, action, located with { Node = node }, located.Node);
    }

    private static KeysEvent Record(
        TreeEditor editor, KeysRequest request, KeysAction action, LocatedNode located, Node? previous)
    {
        editor.Put(located, previous);
        return editor.Record(new StoredEvent(action, located.Path, located.Node, previous)
        {
            Ttl = located.Node.Lifetime.SecondsLeft(editor.Now),
            PreviousTtl = previous?.Lifetime.SecondsLeft(editor.Now) ?? 0,
            IsRefresh = request.IsRefresh && previous is not null,
        });
    }

    private static KeysResult Delete(TreeEditor editor, KeysRequest request)
    {
        (LocatedNode? located, KeysError? error) = editor.Tree.Find(request.Path);
        if (located is null or { IsRoot: true })
        {
            return error ?? RootIsReadOnly(editor);
        }

        if (located.Node.IsDirectory && !request.IsDirectory && !request.IsRecursive)
        {
            return new KeysError(KeysErrorCode.NotFile, located.Path, editor.Index);
        }

        return located.Node.IsDirectory && !request.IsRecursive && editor.Tree.List(located).Any()
            ? new KeysError(KeysErrorCode.DirectoryNotEmpty, located.Path, editor.Index)
            : Remove(editor, KeysAction.Delete, located);
    }

    private static KeysResult CompareAndDelete(TreeEditor editor, KeysRequest request)
    {
        (LocatedNode? located, KeysError? error) = editor.Tree.Find(request.Path);
        return located is null
            ? error!
            : Compare(editor, request, located) ?? Remove(editor, KeysAction.CompareAndDelete, located);
    }

    private static KeysResult Remove(TreeEditor editor, KeysAction action, LocatedNode located)
    {
        editor.Remove(located);
        var gone = new Node
        {
            Created = located.Node.Created,
            Modified = editor.NextIndex,
            Directory = located.Node.Directory,
        };
        return editor.Record(new StoredEvent(action, located.Path, gone, located.Node)
        {
            PreviousTtl = located.Node.Lifetime.SecondsLeft(editor.Now),
        });
    }

    /// <summary>Null when the node is the one that the request expects.</summary>
    private static KeysResult? Compare(TreeEditor editor, KeysRequest request, LocatedNode located)
    {
        if (located.Node.IsDirectory)
        {
            return new KeysError(KeysErrorCode.NotFile, located.IsRoot ? "" : located.Path, editor.Index);
        }

        ReadOnlyMemory<byte> value = editor.Tree.ToView(located.Path, located.Node, 0).Value!.Value;
        bool hasIndex = request.PreviousIndex == 0 || request.PreviousIndex == (ulong)located.Node.Modified;
        bool hasValue = request.PreviousValue.IsEmpty || request.PreviousValue.Span.SequenceEqual(value.Span);
        if (hasIndex && hasValue)
        {
            return null;
        }

        string values = $"[{Text(request.PreviousValue)} != {Text(value)}]";
        string indexes = $"[{request.PreviousIndex} != {located.Node.Modified}]";
        string cause = hasValue ? indexes : hasIndex ? values : $"{values} {indexes}";
        return new KeysError(KeysErrorCode.CompareFailed, cause, editor.Index);
    }

    private static string Text(ReadOnlyMemory<byte> value) => Encoding.UTF8.GetString(value.Span);

    private static KeysError RootIsReadOnly(TreeEditor editor) =>
        new(KeysErrorCode.RootIsReadOnly, NodePath.Root, editor.Index);
}
