namespace Keelson.Store.SnapshotFiles;

/// <summary>The entries of one bucket in ascending order of their keys.</summary>
internal interface IBoltCursor
{
    /// <summary>The current key, valid until the next <see cref="Next"/>.</summary>
    ReadOnlySpan<byte> Key { get; }

    /// <summary>
    /// The length of the current value. Both passes need it, so it should be known without the value.
    /// </summary>
    int ValueLength { get; }

    bool Next();

    /// <summary>
    /// Writes the current value into exactly <see cref="ValueLength"/> bytes. Not called while measuring.
    /// </summary>
    void CopyValue(Span<byte> destination);
}
