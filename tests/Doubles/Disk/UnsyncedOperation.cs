using System.Globalization;

namespace Keelson.Simulation.Disk;

/// <summary>A change that a power failure can lose. <see cref="Number"/> orders all changes of a disk.</summary>
public sealed class UnsyncedOperation
{
    internal UnsyncedOperation(long number, UnsyncedKind kind, string file)
    {
        Number = number;
        Kind = kind;
        File = file;
    }

    public long Number { get; }

    public UnsyncedKind Kind { get; }

    /// <summary>The file's name at that time.</summary>
    public string File { get; }

    /// <summary>Offset of the bytes; the new length for a truncation.</summary>
    public long Offset { get; internal init; }

    /// <summary>Bytes written.</summary>
    public int Length => Data.Length;

    /// <summary>Number of 512-byte sectors that the write touches.</summary>
    public int Sectors =>
        Length == 0 ? 1 : (int)(((Offset + Length - 1) / Survival.SectorBytes) - (Offset / Survival.SectorBytes)) + 1;

    internal byte[] Data { get; set; } = [];

    internal SimulatedInode? Inode { get; init; }

    /// <summary>The new name in a rename.</summary>
    internal string Target { get; init; } = "";

    /// <summary>Durable, but older changes are not yet.</summary>
    internal bool Settled { get; set; }

    /// <summary>Not completed yet; a sync does not cover it.</summary>
    internal bool InFlight { get; set; }

    /// <summary>
    /// Covered by a failed sync, so no later sync makes it durable (Linux marks such pages as clean).
    /// </summary>
    internal bool Doomed { get; set; }

    internal UnsyncedOperation CloneFor(SimulatedInode? inode) => new(Number, Kind, File)
    {
        Offset = Offset,
        Data = Data,
        Inode = inode,
        Target = Target,
        Settled = Settled,
        InFlight = InFlight,
        Doomed = Doomed,
    };

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"~{Number} {Kind} {File} {Target} @{Offset}+{Length}");
}
