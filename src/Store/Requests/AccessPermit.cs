namespace Keelson.Store.Requests;

/// <summary>
/// Identifies on whose behalf a store with authentication is read. Any value but these constants is the log index at
/// which the permissions were checked. It is compared with the state that is read, so that a read never shows what was
/// written after its permission was revoked.
/// </summary>
internal static class AccessPermit
{
    /// <summary>No permission was checked: only a store without authentication can be read.</summary>
    public const long None = 0;

    /// <summary>The program that owns the directory may read everything.</summary>
    public const long Owner = -1;
}
