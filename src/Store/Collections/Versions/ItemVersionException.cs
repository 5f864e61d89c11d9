namespace Keelson.Store;

/// <summary>
/// An item has a later version than this program declares with <see cref="StoreCollection{T}.Version"/>. The program
/// can neither read nor change it, and nothing was changed.
/// </summary>
public sealed class ItemVersionException : InvalidOperationException
{
    internal ItemVersionException(Bytes key, int version, int known)
        : base($"expected an item of version {known} or earlier, found version {version} in {key}: a newer version of "
            + "this program has written it. Upgrade this one, or declare the later versions with Version()")
    {
        (Key, Version, KnownVersion) = (key, version, known);
    }

    /// <summary>The item's key in the store, with the collection's prefix.</summary>
    public Bytes Key { get; }

    /// <summary>The item's version.</summary>
    public int Version { get; }

    /// <summary>The latest version that this program declares.</summary>
    public int KnownVersion { get; }
}
