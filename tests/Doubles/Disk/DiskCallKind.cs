namespace Keelson.Simulation.Disk;

/// <summary>Calls that a <see cref="SimulatedDisk"/> counts and can fail.</summary>
public enum DiskCallKind
{
    List,
    Open,
    Rename,
    Delete,
    SyncNames,
    Read,
    Write,
    WriteDurable,
    Sync,
    Truncate,
}
