using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: a load gets back exactly what it has put aside, and leaves nothing behind.</summary>
public sealed class ScratchFileTests
{
    private static readonly ReadOnlyMemory<byte>[] Blocks = ["first"u8.ToArray(), "second"u8.ToArray()];

    [Test]
    public void File_OfAnInterruptedLoad_IsReplaced_AndThenDeleted()
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        using (var interrupted = new ScratchFile(disk))
        {
            interrupted.Keep([new byte[100]]);
        }

        Assert.That(RootRecord.MayName(disk.List().Single()), "a start would remove it");
        using var scratch = new ScratchFile(disk);
        Assert.That(
            scratch.Keep(Blocks).Select(static block => block.ToArray()),
            Is.EqualTo(Blocks.Select(static block => block.ToArray())));
        scratch.Delete();
        Assert.That(disk.List(), Is.Empty);
    }

    [Test]
    public void Block_ThatHasChanged_IsDamage([Values] bool isCut)
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        using var scratch = new ScratchFile(disk);
        IEnumerable<ReadOnlyMemory<byte>> kept = scratch.Keep(Blocks);
        using IDiskFile file = disk.Open(ScratchFile.Name, DiskOpenMode.Existing);
        if (isCut)
        {
            file.Truncate(7);
        }
        else
        {
            file.Write(7, "x"u8);
        }

        Assert.That(kept.ToList, Throws.TypeOf<StoreDamageException>().With.Property("Offset").EqualTo(5));
    }
}
