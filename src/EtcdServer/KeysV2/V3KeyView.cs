using System.Text;
using Keelson.Etcd;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Store;
using Keelson.StoreServer.Serving;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// Shows v3 keys as nodes, for paths that the tree does not have: <c>/registry/pods</c> is the key of that name or a
/// directory of the keys below it. It cannot be written to.
/// </summary>
internal sealed class V3KeyView(ServedStore store)
{
    /// <summary>Keys of v3 begin with a slash or without one.</summary>
    private static readonly string[] Starts = ["/", ""];

    /// <summary>Null when there are no such keys.</summary>
    /// <param name="path">The path that the tree does not have.</param>
    /// <param name="isRecursive">Whether directories list what is below them.</param>
    /// <exception cref="StoreException">Stopped, or the permission is gone.</exception>
    public V2Event? Find(string path, bool isRecursive, V2Permission permission)
    {
        foreach (string start in Starts)
        {
            var keys = new V3KeyPages(store.Engine, isRecursive, permission.Changed);
            byte[] key = Encoding.UTF8.GetBytes(start + path[1..]);
            if (Find(keys, key, path) is { } found)
            {
                return new V2Event(V2Action.Get, found.IsDirectory
                    ? found with { Nodes = List(keys, [.. key, (byte)'/'], path, isRecursive) }
                    : found);
            }
        }

        return null;
    }

    /// <summary>The refusal of a write that would hide v3 keys; null when there are none in its way.</summary>
    /// <param name="missing">The first path on the way to the node that the tree does not have.</param>
    /// <exception cref="StoreException">Stopped, or the permission is gone.</exception>
    public V2Error? Refuse(string missing, long index, V2Permission permission) =>
        Find(missing, isRecursive: false, permission) is null
            ? null
            : new V2Error(
                V2ErrorCode.ReservedPrefix,
                $"{missing} shows keys of the v3 API and can only be written with it", index);

    /// <summary>A key with others below it is a directory, since v2 has no node that is both.</summary>
    private static V2Node? Find(V3KeyPages keys, byte[] key, string path) =>
        IsDirectory(keys, key) ? new V2Node(path) { IsDirectory = true }
        : keys.Next(key) is { } found && found.Key.Span.SequenceEqual(key) ? ToView(found, path)
        : null;

    private static bool IsDirectory(V3KeyPages keys, ReadOnlySpan<byte> key)
    {
        byte[] below = [.. key, (byte)'/'];
        return keys.Next(below) is { } first && first.Key.Span.StartsWith(below);
    }

    private static IEnumerable<V2Node> List(V3KeyPages keys, byte[] directory, string path, bool isRecursive)
    {
        byte[] from = directory;
        while (keys.Next(from) is { } next && next.Key.Span.StartsWith(directory))
        {
            ReadOnlyMemory<byte> rest = next.Key[directory.Length..];
            int slash = rest.Span.IndexOf((byte)'/');
            byte[] name = rest[..(slash < 0 ? rest.Length : slash)].ToArray();
            string childPath = V2NodePath.Join(path, Encoding.UTF8.GetString(name));
            bool isShown = name.Length > 0 && name[0] != '_';
            // The character after '/' is '0', so this is the end of the keys below this name.
            from = slash < 0 ? [.. next.Key.Span, 0] : [.. directory, .. name, (byte)'/' + 1];
            if (isShown && slash < 0 && !IsDirectory(keys, next.Key.Span))
            {
                yield return ToView(next, childPath);
            }
            else if (isShown && slash >= 0)
            {
                byte[] below = [.. directory, .. name, (byte)'/'];
                yield return new V2Node(childPath)
                {
                    IsDirectory = true,
                    Nodes = isRecursive ? List(keys, below, childPath, isRecursive) : null,
                };
            }
        }
    }

    private static V2Node ToView(StoredValue found, string path) => new(path)
    {
        Value = found.Value,
        Modified = found.ModRevision.Value,
        Created = found.CreateRevision.Value,
    };
}
