namespace Keelson.Store;

/// <summary>
/// A write was refused, because another item has the same key in a unique index. Or such an index cannot be built,
/// because items share their keys already.
/// </summary>
public sealed class UniqueIndexException : InvalidOperationException
{
    private const int NamedMax = 10;

    /// <param name="indexName">The name of the index.</param>
    /// <param name="existing">The key of the other item, without the collection's prefix.</param>
    public UniqueIndexException(string indexName, Bytes existing)
        : base($"expected a new key for the unique index \"{indexName}\", found that \"{existing}\" has it, so "
            + "this write was refused")
    {
        (IndexName, Existing) = (indexName, existing);
    }

    internal UniqueIndexException(string indexName, Bytes prefix, IReadOnlyList<IReadOnlyList<Bytes>> duplicates)
        : base($"expected different keys for the unique index \"{indexName}\" of {prefix}, found items that share one: "
            + $"{Join("; ", duplicates, static names => Join(", ", names, static name => $"\"{name}\""))}. Change or "
            + $"delete all but one of each group, which {nameof(Duplicates)} lists")
    {
        (IndexName, Existing, Duplicates) = (indexName, duplicates[0][0], duplicates);
    }

    /// <summary>The name of the index.</summary>
    public string IndexName { get; }

    /// <summary>The key of the other item, without the collection's prefix.</summary>
    public Bytes Existing { get; }

    /// <summary>For a build, up to 100 groups of up to 100 items that share a key. Empty for a write.</summary>
    public IReadOnlyList<IReadOnlyList<Bytes>> Duplicates { get; } = [];

    private static string Join<T>(string separator, IReadOnlyList<T> all, Func<T, string> show) =>
        string.Join(separator, all.Take(NamedMax).Select(show)) + (all.Count > NamedMax ? $"{separator}and more" : "");
}
