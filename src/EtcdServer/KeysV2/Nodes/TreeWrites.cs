using System.Text;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>What each write does to the tree (etcd 3.5, apply_v2.go and v2store/store.go).</summary>
internal static class TreeWrites
{
    /// <summary>Makes the change that a request asks for; an error leaves the tree as it was.</summary>
    public static V2Result Apply(TreeEditor editor, V2Request request) => request.Method switch
    {
        V2Method.Delete when request.IsCompared => CompareAndDelete(editor, request),
        V2Method.Delete => Delete(editor, request),
        V2Method.Post => Create(editor, request with
        {
            Path = V2NodePath.Join(request.Path, editor.NextIndex.ToString("D20", CultureInfo.InvariantCulture)),
        }),
        _ when request.PreviousExists == false => Create(editor, request),
        _ when request.IsCompared => CompareAndSwap(editor, request),
        _ when request.PreviousExists == true => Update(editor, request),
        _ => Set(editor, request),
    };

    private static V2Result Set(TreeEditor editor, V2Request request)
    {
        (V2LocatedNode? located, V2Error? error) = editor.Tree.Find(request.Path);
        if (located is null && (error!.Code != V2ErrorCode.KeyNotFound || request.IsRefresh))
        {
            return error!;
        }

        if (located is { IsRoot: true })
        {
            return RootIsReadOnly(editor);
        }

        return located is { Node.IsDirectory: true }
            ? new V2Error(V2ErrorCode.NotFile, request.Path, editor.Index)
            : Put(editor, request, V2Action.Set, located);
    }

    private static V2Result Create(TreeEditor editor, V2Request request)
    {
        (V2LocatedNode? located, V2Error? error) = editor.Tree.Find(request.Path);
        return located is { IsRoot: true } ? RootIsReadOnly(editor)
            : located is not null ? new V2Error(V2ErrorCode.KeyExists, request.Path, editor.Index)
            : error!.Code != V2ErrorCode.KeyNotFound ? error
            : Put(editor, request, V2Action.Create, null);
    }

    /// <summary>Puts a new node, also where a file was.</summary>
    private static V2Result Put(TreeEditor editor, V2Request request, V2Action action, V2LocatedNode? replaced)
    {
        string[] names = V2NodePath.NamesOf(request.Path);
        V2LocatedNode directory = names.SkipLast(1).Aggregate(
            V2LocatedNode.Root,
            (parent, name) => editor.Tree.FindIn(parent, name) ?? AddDirectory(editor, parent, name));
        V2Value kept = request.IsRefresh && replaced is not null ? replaced.Node.Value : default;
        var node = new V2StoredNode
        {
            Created = editor.NextIndex,
            Modified = editor.NextIndex,
            Directory = request.IsDirectory ? editor.AddDirectory() : 0,
            Value = request.IsDirectory ? default
                : request.IsRefresh ? kept : editor.AddValue(request.Value.Span),
            Lifetime = Lifetime.Of(request.TtlSeconds, editor.Now),
        };
        var located = new V2LocatedNode(request.Path, directory.Node.Directory, names[^1], node);
        return Record(editor, request, action, located, replaced?.Node);
    }

    private static V2LocatedNode AddDirectory(TreeEditor editor, V2LocatedNode parent, string name)
    {
        var node = new V2StoredNode
        {
            Created = editor.NextIndex,
            Modified = editor.NextIndex,
            Directory = editor.AddDirectory(),
        };
        var located = new V2LocatedNode(V2NodePath.Join(parent.Path, name), parent.Node.Directory, name, node);
        editor.Put(located, null);
        return located;
    }

    private static V2Result Update(TreeEditor editor, V2Request request)
    {
        (V2LocatedNode? located, V2Error? error) = editor.Tree.Find(request.Path);
        return located is { IsRoot: true } ? RootIsReadOnly(editor)
            : located is null ? error!
            : located.Node.IsDirectory && !request.Value.IsEmpty
                ? new V2Error(V2ErrorCode.NotFile, request.Path, editor.Index)
                : Change(editor, request, V2Action.Update, located);
    }

    private static V2Result CompareAndSwap(TreeEditor editor, V2Request request)
    {
        (V2LocatedNode? located, V2Error? error) = editor.Tree.Find(request.Path);
        return located is { IsRoot: true } ? RootIsReadOnly(editor)
            : located is null ? error!
            : Compare(editor, request, located) ?? Change(editor, request, V2Action.CompareAndSwap, located);
    }

    /// <summary>Updates a node in place, so it keeps its creation index.</summary>
    private static V2Result Change(TreeEditor editor, V2Request request, V2Action action, V2LocatedNode located)
    {
        bool keepsValue = request.IsRefresh || located.Node.IsDirectory;
        V2StoredNode node = located.Node with
        {
            Modified = editor.NextIndex,
            Value = keepsValue ? located.Node.Value : editor.AddValue(request.Value.Span),
            Lifetime = Lifetime.Of(request.TtlSeconds, editor.Now),
        };
        return Record(editor, request, action, located with { Node = node }, located.Node);
    }

    private static V2Event Record(
        TreeEditor editor, V2Request request, V2Action action, V2LocatedNode located, V2StoredNode? previous)
    {
        editor.Put(located, previous);
        return editor.Record(new StoredEvent(action, located.Path, located.Node, previous)
        {
            Ttl = located.Node.Lifetime.SecondsLeft(editor.Now),
            PreviousTtl = previous?.Lifetime.SecondsLeft(editor.Now) ?? 0,
            IsRefresh = request.IsRefresh && previous is not null,
        });
    }

    private static V2Result Delete(TreeEditor editor, V2Request request)
    {
        (V2LocatedNode? located, V2Error? error) = editor.Tree.Find(request.Path);
        if (located is null or { IsRoot: true })
        {
            return error ?? RootIsReadOnly(editor);
        }

        if (located.Node.IsDirectory && !request.IsDirectory && !request.IsRecursive)
        {
            return new V2Error(V2ErrorCode.NotFile, located.Path, editor.Index);
        }

        return located.Node.IsDirectory && !request.IsRecursive && editor.Tree.List(located).Any()
            ? new V2Error(V2ErrorCode.DirectoryNotEmpty, located.Path, editor.Index)
            : Remove(editor, V2Action.Delete, located);
    }

    private static V2Result CompareAndDelete(TreeEditor editor, V2Request request)
    {
        (V2LocatedNode? located, V2Error? error) = editor.Tree.Find(request.Path);
        return located is null
            ? error!
            : Compare(editor, request, located) ?? Remove(editor, V2Action.CompareAndDelete, located);
    }

    private static V2Result Remove(TreeEditor editor, V2Action action, V2LocatedNode located)
    {
        editor.Remove(located);
        var gone = new V2StoredNode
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
    private static V2Result? Compare(TreeEditor editor, V2Request request, V2LocatedNode located)
    {
        if (located.Node.IsDirectory)
        {
            return new V2Error(V2ErrorCode.NotFile, located.IsRoot ? "" : located.Path, editor.Index);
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
        return new V2Error(V2ErrorCode.CompareFailed, cause, editor.Index);
    }

    private static string Text(ReadOnlyMemory<byte> value) => Encoding.UTF8.GetString(value.Span);

    private static V2Error RootIsReadOnly(TreeEditor editor) =>
        new(V2ErrorCode.RootIsReadOnly, V2NodePath.Root, editor.Index);
}
