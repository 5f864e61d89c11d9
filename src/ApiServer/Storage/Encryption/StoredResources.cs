using System.Collections.Frozen;
using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>Maps a key of the store to the resource of its object.</summary>
internal sealed class StoredResources(ServedKinds builtIn)
{
    /// <summary>
    /// A kind that is a view of another is stored in that one's folder. Pending changes are objects too, and get the
    /// same protection.
    /// </summary>
    private readonly FrozenDictionary<string, ResourceName> _byFolder = builtIn.All
        .Where(static kind => kind.ViewOf("") is null)
        .Select(static kind => (
            Folder: ObjectKeys.FolderIn(ObjectKeys.All(kind.Description, "")),
            Name: new ResourceName(kind.Description.Plural, kind.Description.Group)))
        .Concat(
        [
            (Folder: "pendingquotas", Name: new ResourceName("resourcequotas", "")),
            (Folder: "pendingipaddresses", Name: new ResourceName("ipaddresses", "networking.k8s.io")),
        ])
        .Distinct()
        .ToFrozenDictionary(static entry => entry.Folder, static entry => entry.Name);

    /// <summary>As <see cref="ObjectKeys.FolderIn"/>, without a copy; empty for a key in no folder.</summary>
    public static ReadOnlySpan<byte> FolderIn(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> root = "/registry/"u8;
        ReadOnlySpan<byte> rest = key.StartsWith(root) ? key[root.Length..] : [];
        int end = rest.IndexOf((byte)'/');
        if (end > 0 && (rest[..end].Contains((byte)'.') || rest[..end].SequenceEqual("services"u8)))
        {
            int further = rest[(end + 1)..].IndexOf((byte)'/');
            end = further < 0 ? -1 : end + 1 + further;
        }

        return end < 0 ? [] : rest[..end];
    }

    /// <summary>Null if the folder has no objects.</summary>
    public ResourceName? Find(string folder) => _byFolder.TryGetValue(folder, out ResourceName known) ? known
        : folder.Split('/') is [var group, var plural] ? new ResourceName(plural, group)
        : null;
}
