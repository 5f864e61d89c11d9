using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Simulation.World;
using Keelson.Store.Host.Disk;
using Keelson.Store.Log;

namespace Keelson.Simulation.OneNode;

/// <summary>Damages one file of a running node.</summary>
internal sealed class DiskRot(SimulatedWorld world, StoreNode node, SeededRandom random)
{
    /// <param name="hasPeers">Without them only a bit flips, and not in the log.</param>
    public void Strike(bool hasPeers)
    {
        // A second blow at the log could destroy the proof of the first.
        Dictionary<string, long> files = hasPeers && !node.HasRot && random.Below(2) == 0
            ? FindProvenLog()
            : node.Disk.List().Where(name => !IsLog(name) && LengthOf(name) > 0).ToDictionary(name => name, LengthOf);
        if (files.Count == 0)
        {
            return;
        }

        node.HasRot = true;
        (string name, long length) = files.ElementAt(random.Below(files.Count));
        node.HasRottenLog |= SplitDisk.IsOfLog(name);
        long offset = (long)(random.Next() % (ulong)length);
        switch (hasPeers ? random.Below(4) : -1)
        {
            case 0:
                world.Note($"{node.Name} loses {name}");
                node.Disk.Delete(name);
                node.Disk.Sync();
                break;
            case 1:
                world.Note($"{node.Name} loses {name} from", offset);
                Truncate(name, offset);
                break;
            default:
                world.Note($"rot in {name} at", offset);
                node.Disk.FlipBit(name, offset, random.Below(8));
                break;
        }
    }

    private static bool IsLog(string name) => LogSegmentName.TryParse(name, out _) || LogSegmentName.IsPrewrite(name);

    /// <summary>
    /// The segments, each with its length before the last writes. No store can tell damage in those from writes that a
    /// power failure has torn.
    /// </summary>
    private Dictionary<string, long> FindProvenLog()
    {
        SimulatedDisk durable = node.Disk.Clone(random);
        durable.Crash(static _ => Survival.Lost);
        var scan = new LogScan(durable, new LogRecoveryPoint(default, new LogIndex(long.MaxValue), Incarnation: 0));
        Dictionary<string, long> segments = [];
        if (scan.Run() is not null || scan.Unproven is not [{ Offset: > 0 } first, ..])
        {
            return segments;
        }

        long reached = durable.List().Max(LogReach.NumberOf);
        foreach (string name in node.Disk.List())
        {
            if (LogSegmentName.TryParse(name, out long number) && number <= reached)
            {
                segments[name] = number == first.Segment ? first.Offset : LengthOf(name);
            }
        }

        return segments;
    }

    private void Truncate(string name, long length)
    {
        using IDiskFile file = node.Disk.Open(name, DiskOpenMode.Existing);
        file.Truncate(length);
        file.Sync();
    }

    private long LengthOf(string name)
    {
        using IDiskFile file = node.Disk.Open(name, DiskOpenMode.Existing);
        return file.Length;
    }
}
