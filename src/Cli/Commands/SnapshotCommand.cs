using System.CommandLine;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson store snapshot</c>: commands for backups.</summary>
internal static class SnapshotCommand
{
    public static Command Create() => new("snapshot", "Manage snapshots in etcd's format")
    {
        SnapshotSaveCommand.Create(),
        SnapshotStatusCommand.Create(),
        SnapshotRestoreCommand.Create(),
    };
}
