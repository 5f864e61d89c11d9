namespace Keelson.Hosting.ControlPlane;

/// <summary>A place away from the machine that gets copies of a master's backups.</summary>
internal interface IBackupCopies
{
    /// <summary>Makes sure that it has a checked copy of the newest backup. Cheap if that is known.</summary>
    /// <param name="keep">How many of this master's copies stay.</param>
    /// <exception cref="IOException">It has none.</exception>
    Task CopyAsync(string file, int keep, CancellationToken stop);
}
