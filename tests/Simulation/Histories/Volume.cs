using Keelson.Simulation.Disk;

namespace Keelson.Simulation.Histories;

/// <summary>The disk with a member's directory, and what the checks know about its content.</summary>
internal sealed class Volume(SimulatedDisk disk)
{
    public SimulatedDisk Disk => disk;

    /// <summary>The writes that were acknowledged from this volume, unless they were kept aside since.</summary>
    public List<string> Acknowledged { get; private init; } = [];

    /// <summary>A snapshot of the volume, as a file system takes it: with all that was written.</summary>
    public Volume Copy(SeededRandom random)
    {
        SimulatedDisk copy = disk.Clone(random);
        copy.Crash(static _ => Survival.Whole);
        return new Volume(copy) { Acknowledged = [.. Acknowledged] };
    }
}
