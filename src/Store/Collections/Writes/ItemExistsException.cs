namespace Keelson.Store;

/// <summary>A transaction was refused, because it creates an item that exists. Nothing was changed.</summary>
public sealed class ItemExistsException : InvalidOperationException
{
    internal ItemExistsException(Bytes key)
        : base($"expected a new key for Create, found that {key} exists: nothing was changed. Put replaces an item")
    {
        Key = key;
    }

    /// <summary>The item's key in the store, with the collection's prefix.</summary>
    public Bytes Key { get; }
}
