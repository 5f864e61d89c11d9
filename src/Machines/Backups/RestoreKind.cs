namespace Keelson.Machines.Backups;

internal enum RestoreKind
{
    /// <summary>Only fills a directory: <c>keelson restore</c>.</summary>
    Directory,

    /// <summary>A setup goes on to start the cluster, and to bring the other machines in.</summary>
    Setup,

    /// <summary>A setup starts a copy of the cluster, which must know nothing of the real machines.</summary>
    Drill,
}
