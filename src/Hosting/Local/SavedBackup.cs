namespace Keelson.Hosting.Local;

/// <summary>A scheduled backup in a folder, or its copy elsewhere.</summary>
/// <param name="Place">The file's path, or the copy's URL.</param>
/// <param name="Time">By its master's clock, which may have been wrong.</param>
/// <param name="Revision">The store's revision when the backup began; 0 if it is not known.</param>
internal sealed record SavedBackup(string Place, DateTimeOffset Time, ClusterIdentity Cluster, long Revision);
