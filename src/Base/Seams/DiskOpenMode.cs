namespace Keelson.Base.Seams;

/// <summary>Whether a file is there already.</summary>
internal enum DiskOpenMode
{
    /// <summary>The file must exist.</summary>
    Existing,

    /// <summary>The file must not exist; it is created empty.</summary>
    New,
}
