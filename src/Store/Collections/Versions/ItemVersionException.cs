using Keelson.Store.Collections.Versions;

namespace Keelson.Store;

/// <summary>
/// An item or its collection has a later version than this program declares with
/// <see cref="StoreCollection{T}.Version"/>. The program can neither read nor change it, and nothing was changed.
/// </summary>
public sealed class ItemVersionException : InvalidOperationException
{
    internal ItemVersionException(Bytes key, int version, int known)
        : base($"expected an item of version {known} or earlier, found version {version} in {key}: a newer version of "
            + "this program has written it. Upgrade this one, or declare the later versions with Version()")
    {
        (Key, Version, KnownVersion) = (key, version, known);
    }

    internal ItemVersionException(Bytes prefix, Type type, VersionRecord record, int known)
        : base($"expected version {record.Latest} for {prefix}, found that this program declares version {known} for "
            + $"{type.Name}: " + (known < record.Earliest
                ? $"MigrateAsync has shut out the versions before {record.Earliest}"
                : "its members do not show that it is an earlier type, so it may lack only the declaration")
            + ". Upgrade this program, or declare the later versions for that type with Version()"
            + (record.Modified == default
                ? ""
                : ". If the collection is empty and should begin again at version 1, stop the programs that declare "
                    + $"versions, and call store.DeleteAsync(\"keelson/index/{prefix}\\0#\")"))
    {
        (Key, Version, KnownVersion) = (prefix, record.Latest, known);
    }

    /// <summary>The item's key in the store, or the prefix if the whole collection is refused.</summary>
    public Bytes Key { get; }

    /// <summary>The version of the item, or of the collection.</summary>
    public int Version { get; }

    /// <summary>The latest version that this program declares.</summary>
    public int KnownVersion { get; }
}
