namespace Keelson.Store;

/// <summary>
/// The result of one operation in a transaction. The kind of operation determines which properties are set.
/// </summary>
public sealed record OperationResult
{
    /// <summary>The shared result of all puts that return nothing, which is most of them.</summary>
    internal static readonly OperationResult Nothing = new();

    /// <summary>The keys that a get has read, or the previous version of a put if it was requested.</summary>
    public IReadOnlyList<KeyValue> KeyValues { get; init; } = [];

    /// <summary>The number of keys in the range of a get, or the number of keys that a deletion removed.</summary>
    public long Count { get; init; }

    /// <summary>The result of a nested transaction.</summary>
    public TransactionResult? Nested { get; init; }
}
