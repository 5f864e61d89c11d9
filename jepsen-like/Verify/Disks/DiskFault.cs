using Keelson.Chaos.Faults;

namespace Keelson.Chaos.Disks;

/// <summary>What happens to the disk of one member.</summary>
internal sealed record DiskFault(FaultKind Kind)
{
    /// <summary>Whether the member is killed before its files are damaged, and started afterwards.</summary>
    public bool IsDown { get; init; }

    /// <summary>Where bits flip or files end, or which files are deleted.</summary>
    public IReadOnlyList<(string File, long Offset)> Places { get; init; } = [];

    /// <summary>How long the disk stalls or is slow.</summary>
    public TimeSpan Length { get; init; }

    public override string ToString()
    {
        string places = string.Concat(Places.Select(static each => $" {Path.GetFileName(each.File)}:{each.Offset}"));
        string length = Length > TimeSpan.Zero ? $" for {Length.TotalSeconds:0} s" : "";
        return $"{Kind}{places}{length}{(IsDown ? " while down" : "")}";
    }
}
