namespace Keelson.Store.Mvcc;

/// <summary>Settings by their names, in ascending order of the names' bytes.</summary>
internal interface ISettings
{
    /// <summary>Null when there is none of this name.</summary>
    byte[]? Find(ReadOnlySpan<byte> name);

    /// <summary>The first one whose name is at or after <paramref name="from"/>; null at the end.</summary>
    KeyValuePair<byte[], byte[]>? Next(ReadOnlySpan<byte> from);

    /// <summary>The settings whose names begin with <paramref name="prefix"/>, read lazily.</summary>
    IEnumerable<KeyValuePair<byte[], byte[]>> List(byte[] prefix)
    {
        for (KeyValuePair<byte[], byte[]>? next = Next(prefix);
            next is { } found && found.Key.AsSpan().StartsWith(prefix);
            next = Next([.. found.Key, 0]))
        {
            yield return found;
        }
    }
}
