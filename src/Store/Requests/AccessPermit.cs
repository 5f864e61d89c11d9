namespace Keelson.Store.Requests;

/// <summary>
/// Says for whom a store with users is read. Any other number than these is the log index as of which the users were
/// looked at. It is compared with the state that is read, so that a read never shows what was written after its
/// permission had been revoked.
/// </summary>
internal static class AccessPermit
{
    /// <summary>Nobody was asked: only a store without users is read.</summary>
    public const long None = 0;

    /// <summary>The program that has the directory may read everything.</summary>
    public const long Owner = -1;
}
