using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Engine;

namespace Keelson.Store.Tests.Host;

/// <summary>A list reads each part of the history once, even if the history has its keys in another order.</summary>
public sealed class ListReadsTests
{
    private const int Keys = 1500;
    private const int ValueBytes = 1000;

    [TestCase(false)]
    [TestCase(true)]
    public async Task List_OfKeysWrittenInAnotherOrder_ReadsEachBlockOnce(bool inOrder)
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        var expected = new Dictionary<string, string>();
        await using (StoreEngine engine = Open(disk))
        {
            for (int count = 0; count < Keys; count++)
            {
                // 7 and 1500 have no common divisor, so every number comes once.
                string key = $"key-{(inOrder ? count : count * 7 % Keys):d4}";
                expected[key] = $"value {count}" + new string('x', ValueBytes);
                await engine.PutAsync(key, expected[key]);
            }
        }

        long bytes = 0;
        int reads = 0;
        await using StoreEngine again = Open(disk);
        disk.Faults = call =>
        {
            bool isRead = call.Kind == DiskCallKind.Read && call.File.StartsWith("history-", StringComparison.Ordinal);
            reads += isRead ? 1 : 0;
            bytes += isRead ? call.Length : 0;
            return DiskFault.None;
        };
        Dictionary<string, string> found = again.ReadAll();

        Assert.That(found, Is.EqualTo(expected));
        Assert.That(found.Keys, Is.Ordered.Using((IComparer<string>)StringComparer.Ordinal));
        long historyBytes = expected.Values.Sum(value => value.Length) + (Keys * 60);
        TestContext.Out.WriteLine($"{reads} reads of {bytes} bytes, {historyBytes} bytes of history");
        // The list is written in two chunks, so each part may be read once for each.
        Assert.That(bytes, Is.LessThan(3 * historyBytes));
        Assert.That(reads, Is.LessThan(Keys / 10), "neighbouring values share a read");
    }

    /// <summary>Blocks are read together, and with them those that cannot be read.</summary>
    [Test]
    public void Get_OfKeysBesideABadSector_FindsThem()
    {
        const int BadOffset = Keys * ValueBytes / 2;
        const int KeysPerBlock = 5;
        var disk = new SimulatedDisk(new SeededRandom(1)) { DiesOfFault = false };
        // Values that compress would end before that offset.
        byte[] value = new byte[ValueBytes];
        var random = new SeededRandom(2);
        using (var store = KeyValueStore.Open(disk, new StoreOptions()))
        {
            for (int key = 0; key < Keys; key++)
            {
                random.Fill(value);
                store.Put($"{key}", new Bytes(value));
            }
        }

        using var again = KeyValueStore.Open(disk, new StoreOptions());
        disk.Faults = static call =>
            call.Kind == DiskCallKind.Read && call.File.StartsWith("history-", StringComparison.Ordinal)
            && call.Offset <= BadOffset && BadOffset < call.Offset + call.Length
                ? new DiskFault(DiskFaultKind.ErrorBefore)
                : DiskFault.None;
        int lost = 0;
        for (int key = 0; key < Keys; key++)
        {
            try
            {
                again.Get($"{key}");
            }
            catch (StoreDiskException)
            {
                lost++;
            }
        }

        Assert.That(lost, Is.InRange(1, KeysPerBlock));
    }

    // The cache has a third of the data, so that a block is evicted before a list could need it again.
    private static StoreEngine Open(SimulatedDisk disk) => SimulatedEngine.Open(
        disk, new ManualClock(), SimulatedEngine.Options with { ValueCacheBytesMax = Keys * ValueBytes / 3 });
}
