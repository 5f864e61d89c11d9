namespace Keelson.Store;

/// <summary>
/// The versions of a format that this program reads. It writes the newest one, so a store is migrated by using it: what
/// an older program wrote is read as it is, until a later write replaces it (docs/formats/versions.md).
/// </summary>
internal readonly record struct FileFormat(int Oldest, int Newest)
{
    /// <summary>
    /// Version 2 is written only while the store has users, 3 only while its log has its own directory, 4 only with a
    /// generation, 5 only once the history is compressed: older programs refuse them.
    /// </summary>
    public static FileFormat Identity => new(1, 5);

    /// <summary>Version 2 is written only once a leaf has been patched, 3 once the history is compressed.</summary>
    public static FileFormat Root => new(1, 3);

    /// <summary>The format of the records that wrap the batches.</summary>
    public static FileFormat Log => new(1, 1);

    /// <summary>Version 3 is written only with a conditional request, 4 only with conditions on leases.</summary>
    public static FileFormat Batch => new(2, 5);

    /// <summary>Version 2 is compressed, and written only once the store need not go back to 0.6.0.</summary>
    public static FileFormat History => new(1, 2);

    /// <summary>The files of a continuous backup.</summary>
    public static FileFormat Piece => new(1, 1);

    /// <summary>
    /// Whether this program can read the version. Call it only after verifying the checksum that covers the version.
    /// </summary>
    /// <exception cref="StoreVersionException">A newer program wrote it.</exception>
    public bool Reads(int version, string file) => version <= Newest
        ? version >= Oldest
        : throw new StoreVersionException(file, $"{version}", $"{Newest}");
}
