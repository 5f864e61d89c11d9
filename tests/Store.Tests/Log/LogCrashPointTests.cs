using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;

namespace Keelson.Store.Tests.Log;

/// <summary>
/// Runs a script that fills, reclaims and recycles segments. It is interrupted at each of its disk calls in each way,
/// and so is the recovery. The disk may keep names and bytes in any combination, which is the reordering that ALICE
/// examines (etcd issues 6368 and 6378).
/// </summary>
[Category("Long")]
public sealed class LogCrashPointTests
{
    private const int Entries = 40;

    [TestCase(DiskFaultKind.PowerCut)]
    [TestCase(DiskFaultKind.ErrorBefore)]
    [TestCase(DiskFaultKind.ErrorAfter)]
    public void Issue6368And6378_AfterEveryDiskCall_KeepsAllAcknowledged(DiskFaultKind kind)
    {
        bool finished = false;
        for (long call = 1; !finished; call++)
        {
            var disk = new SimulatedDisk(new SeededRandom((ulong)call));
            disk.FailCall(call, new DiskFault(kind));
            var state = new ExpectedLog();
            finished = RunScript(disk, state, (ulong)call);
            disk.Crash();

            // The recovery is interrupted too, then the machine restarts once more, and then it must succeed.
            disk.FailCall(disk.Calls + (call % 40), new DiskFault(kind));
            RunScript(disk, state, 1000 + (ulong)call);
            disk.Crash();
            AssertHolds(disk, state, $"call {call}");
        }
    }

    /// <summary>
    /// The process dies but the machine does not, so the page cache keeps data that was never synced.
    /// </summary>
    [Test]
    public void Open_ProcessDiesThenPowerFails_KeepsEntriesThatWereRecovered()
    {
        for (long call = 1; call <= 60; call++)
        {
            var disk = new SimulatedDisk(new SeededRandom((ulong)call));
            disk.FailCall(call, DiskFault.PowerCut);
            var state = new ExpectedLog();
            RunScript(disk, state, 1);
            disk.Restart();
            using (var driver = new LogDriver(disk, 2, state.Older, state.Newest))
            {
                Assert.That(driver.Recovery.Damage, Is.Null, $"call {call}");
                state.Acknowledged = driver.Recovery.LastIndex.Value;
            }

            disk.Crash(_ => Survival.Lost);
            AssertHolds(disk, state, $"call {call}");
        }
    }

    [Test]
    public void Open_DiskFullWhilePreparing_FailsAndLosesNothing()
    {
        for (long capacity = LogDriver.SegmentBytes; capacity < 5 * LogDriver.SegmentBytes; capacity += 5000)
        {
            var disk = new SimulatedDisk(new SeededRandom(1)) { CapacityBytes = capacity };
            var state = new ExpectedLog();
            RunScript(disk, state, 1);
            disk.CapacityBytes = long.MaxValue;
            disk.Crash();
            AssertHolds(disk, state, $"capacity {capacity}");
        }
    }

    private static bool RunScript(SimulatedDisk disk, ExpectedLog state, ulong incarnation)
    {
        LogDriver? driver = null;
        try
        {
            driver = new LogDriver(disk, incarnation, state.Older, state.Newest);
            Assert.That(driver.Recovery.Damage, Is.Null);
            long index = driver.Recovery.LastIndex.Value;
            Assert.That(index, Is.GreaterThanOrEqualTo(state.Acknowledged));
            for (long end = index + Entries; index < end;)
            {
                index++;
                driver.Append(index, LogPayload.Of(index, 1500 + (int)(index % 5 * 1200)));
                state.Acknowledged = Math.Max(state.Acknowledged, driver.Acknowledged);
                if (index % 7 == 0)
                {
                    // A checkpoint: the slot that was the newest becomes the older one.
                    (state.Older, state.Newest) = (state.Newest, index);
                    driver.Appender.Reclaim(new LogIndex(state.Older));
                    driver.RunSegmentWork();
                }
            }

            driver.Idle();
            return true;
        }
        catch (DiskException)
        {
            return false;
        }
        finally
        {
            if (driver is not null)
            {
                state.Acknowledged = Math.Max(state.Acknowledged, driver.Acknowledged);
            }

            driver?.Dispose();
        }
    }

    private static void AssertHolds(SimulatedDisk disk, ExpectedLog state, string where)
    {
        using var driver = new LogDriver(disk, 77, state.Older, state.Newest);
        Assert.That(driver.Recovery.Damage, Is.Null, where);
        Assert.That(driver.Recovery.LastIndex.Value, Is.GreaterThanOrEqualTo(state.Acknowledged), where);
        List<(long Index, long Term, byte[] Payload)> entries = driver.Replay(state.Older);
        int expected = (int)(driver.Recovery.LastIndex.Value - state.Older);
        Assert.That(
            entries.Select(entry => entry.Index),
            Is.EqualTo(Enumerable.Range((int)state.Older + 1, expected)),
            where);
        Assert.That(
            entries.All(entry => entry.Payload.SequenceEqual(LogPayload.Of(entry.Index, entry.Payload.Length))),
            where);
    }

    private sealed class ExpectedLog
    {
        public long Acknowledged { get; set; }

        public long Older { get; set; }

        public long Newest { get; set; }
    }
}
