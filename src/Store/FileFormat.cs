namespace Keelson.Store;

/// <summary>
/// The versions of a format that this program reads. It writes the newest one, so a store is migrated by using it: what
/// an older program wrote is read as it is, until a later write replaces it (docs/formats/versions.md).
/// </summary>
internal readonly record struct FileFormat(int Oldest, int Newest)
{
    /// <summary>2 only while the store has users, 3 only while its log is apart: older programs refuse them.</summary>
    public static FileFormat Identity => new(1, 3);

    public static FileFormat Root => new(1, 1);

    /// <summary>Of the records around the batches.</summary>
    public static FileFormat Log => new(1, 1);

    /// <summary>3 only with a conditional request, 4 only with conditions about leases.</summary>
    public static FileFormat Batch => new(2, 4);

    public static FileFormat History => new(1, 1);

    /// <summary>Whether this program reads the version. Ask only after the checksum over it was found right.</summary>
    /// <exception cref="StoreVersionException">A newer program wrote it.</exception>
    public bool Reads(int version, string file) => version <= Newest
        ? version >= Oldest
        : throw new StoreVersionException(file, $"{version}", $"{Newest}");
}
