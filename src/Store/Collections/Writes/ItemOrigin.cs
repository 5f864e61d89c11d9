namespace Keelson.Store.Collections.Writes;

/// <summary>The stored item whose unknown members a value of a transaction gets.</summary>
/// <param name="Key">In the store. Unless the transaction has read this key, it writes it.</param>
/// <param name="JsonOf">
/// Gets that item, if the transaction has not read it. Returns its JSON in the latest version of its own collection.
/// </param>
internal readonly record struct ItemOrigin(Bytes Key, Func<KeyValue?, Bytes> JsonOf)
{
    /// <summary>For a value that stems from no item.</summary>
    public static ItemOrigin None { get; } = new(default, static _ => default);
}
