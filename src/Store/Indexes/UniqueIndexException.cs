namespace Keelson.Store;

/// <summary>A write was refused, because another item has the same key in a unique index.</summary>
/// <param name="indexName">The name of the index.</param>
/// <param name="existing">The key of the other item, without the collection's prefix.</param>
public sealed class UniqueIndexException(string indexName, Bytes existing) : InvalidOperationException(
    $"expected a new key for the unique index \"{indexName}\", found that \"{existing}\" has it: nothing was changed")
{
    /// <summary>The name of the index.</summary>
    public string IndexName { get; } = indexName;

    /// <summary>The key of the other item, without the collection's prefix.</summary>
    public Bytes Existing { get; } = existing;
}
