namespace Keelson.Store.SnapshotFiles;

/// <summary>
/// The content of a bbolt file. It is read twice, first for the sizes and then for the bytes, and must be the same both
/// times.
/// </summary>
internal interface IBoltSource
{
    /// <summary>The names of the buckets, in ascending order of their bytes.</summary>
    IReadOnlyList<string> Buckets { get; }

    /// <summary>Opens a cursor before the first entry of the bucket at this index of <see cref="Buckets"/>.</summary>
    IBoltCursor Open(int bucket);
}
