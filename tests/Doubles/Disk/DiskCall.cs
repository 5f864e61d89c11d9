using System.Globalization;

namespace Keelson.Simulation.Disk;

/// <summary>A counted disk call, numbered from 1. Offset and length are set for reads and writes.</summary>
public readonly record struct DiskCall(long Number, DiskCallKind Kind, string File, long Offset, long Length)
{
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"#{Number} {Kind} {File} @{Offset}+{Length}");
}
