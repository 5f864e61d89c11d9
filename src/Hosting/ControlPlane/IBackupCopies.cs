using Keelson.Hosting.Local;

namespace Keelson.Hosting.ControlPlane;

/// <summary>A place away from the machine that gets copies of a master's backups.</summary>
internal interface IBackupCopies
{
    /// <summary>A master's copies, of any cluster.</summary>
    /// <exception cref="IOException">The copies cannot be listed.</exception>
    Task<SavedBackup[]> ListAsync(string master, CancellationToken stop);

    /// <summary>Makes sure that it has a checked copy of the newest backup. Cheap if that is known.</summary>
    /// <param name="chooseOld">
    /// Gets this master's other copies, of any cluster, before the upload. It returns those to remove after it.
    /// </param>
    /// <exception cref="IOException">The backup was not copied, or old copies were not removed.</exception>
    Task CopyAsync(string file, Func<SavedBackup[], IEnumerable<SavedBackup>> chooseOld, CancellationToken stop);
}
