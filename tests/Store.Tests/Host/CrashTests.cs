using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Runs the whole store on a disk whose n-th call fails, for every n. Every acknowledged write must exist afterwards,
/// nothing may exist in part, and a power failure must never prevent a start. Several run at a time, since the threads
/// of a store mostly wait for each other.
/// </summary>
[Parallelizable(ParallelScope.Children)]
[Category("Long")]
public sealed class CrashTests
{
    private const int OperationCount = 60;

    // etcd issues 13766 and 18749: whatever was being written, applied or read when the disk failed, every acknowledged
    // write exists, the revisions are those of the model, and no transaction exists in part.
    [TestCase(DiskFaultKind.PowerCut, true, 1)]
    [TestCase(DiskFaultKind.ErrorBefore, true, 2, Category = "Slow")]
    [TestCase(DiskFaultKind.ErrorBefore, false, 3, Category = "Slow")]
    [TestCase(DiskFaultKind.ErrorAfter, true, 4, Category = "Slow")]
    [TestCase(DiskFaultKind.ErrorAfter, false, 5)]
    public Task Issue13766And18749_AfterAFaultAtEachCall_HasEveryAcknowledgedWrite(
        DiskFaultKind kind, bool powerLost, int seed) =>
        FailEachCallAsync(new CrashWorkload((ulong)seed, OperationCount), kind, powerLost);

    [Test]
    public Task Issue17780_AfterAPowerCutWhileCompactingDeletions_KeepsTheRevision()
    {
        // etcd issue 17780: the newest records were tombstones that the compaction had removed, and the revision was
        // derived from the remaining ones.
        IEnumerable<Model.Operation> operations = Enumerable.Range(0, 15).SelectMany(round => new Model.Operation[]
        {
            new Model.Operation.Put($"key-{round % 3}", "value"),
            new Model.Operation.Put($"key-{round % 4}", "value"),
            new Model.Operation.DeleteRange("\0", "\0"),
            new Model.Operation.Compact(4 + (3 * round)),
        });
        return FailEachCallAsync(new CrashWorkload(operations), DiskFaultKind.PowerCut, powerLost: true);
    }

    [Test]
    public async Task Open_AfterAFaultDuringTheRestartToo_HasEveryAcknowledgedWrite([Range(1, 30)] int seed)
    {
        var random = new SeededRandom((ulong)seed);
        var workload = new CrashWorkload((ulong)seed, OperationCount);
        var disk = new SimulatedDisk(new SeededRandom((ulong)seed));
        var run = new CrashRun(workload, disk, (ulong)seed);
        for (int round = 0; round < 4; round++)
        {
            disk.FailCall(disk.Calls + random.Below(120), DiskFault.PowerCut);
            await run.RunAsync();
            disk.Crash();
            disk.FailCall(disk.Calls + random.Below(25), DiskFault.PowerCut);
            await run.TryOpenAsync();
            disk.Crash();
            await run.VerifyAsync();
        }
    }

    [Test]
    public async Task Issue14685_AfterPowerCutsUnderMaintenance_HasEveryAcknowledgedWrite([Range(1, 40)] int seed)
    {
        // etcd issue 14685: interrupted maintenance must neither lose a change nor apply it twice.
        var random = new SeededRandom((ulong)seed);
        var workload = new CrashWorkload(Overwrites(random, rounds: 60));
        var disk = new SimulatedDisk(new SeededRandom((ulong)seed));
        var run = new CrashRun(workload, disk, (ulong)seed) { IsBusy = true };
        for (int round = 0; round < 5; round++)
        {
            disk.FailCall(disk.Calls + random.Below(400), DiskFault.PowerCut);
            await run.RunAsync();
            disk.Crash();
            await run.VerifyAsync();
        }
    }

    /// <summary>Writes few keys again and again and compacts often, so that most of the history is garbage.</summary>
    private static IEnumerable<Model.Operation> Overwrites(SeededRandom random, int rounds)
    {
        long revision = 1;
        string value = new('v', 150);
        for (int round = 0; round < rounds; round++)
        {
            for (int put = 0; put < 5; put++)
            {
                yield return new Model.Operation.Put($"key-{random.Below(6)}", value);
                revision++;
            }

            yield return new Model.Operation.Compact(revision - random.Below(3));
        }
    }

    [Test]
    public async Task Harness_WithADiskThatReportsTooEarly_FindsIt()
    {
        var workload = new CrashWorkload(1, OperationCount);
        int noticed = 0;
        for (int number = 60; number < 120; number++)
        {
            var disk = new SimulatedDisk(new SeededRandom((ulong)number));
            disk.FailCall(number, DiskFault.PowerCut);
            var run = new CrashRun(workload, new LyingDisk(disk), (ulong)number);
            await run.RunAsync();
            disk.Crash();
            noticed += await run.IsRecoveredAsync() ? 0 : 1;
        }

        Assert.That(noticed, Is.GreaterThan(10));
    }

    private static async Task FailEachCallAsync(CrashWorkload workload, DiskFaultKind kind, bool powerLost)
    {
        long calls = await CountCallsAsync(workload);
        int failed = 0;
        for (long number = 1; number <= calls; number++)
        {
            var disk = new SimulatedDisk(new SeededRandom((ulong)number));
            bool isDirectory = false;
            long failing = number;
            disk.Faults = call =>
            {
                isDirectory |= call.Number == failing && call.Kind == DiskCallKind.SyncNames;
                return call.Number == failing ? new DiskFault(kind, DiskError.Failed) : DiskFault.None;
            };
            var run = new CrashRun(workload, disk, (ulong)number);
            await run.RunAsync();
            failed += run.Failure is null ? 0 : 1;
            // After a failed sync of a directory, the file system is unusable until the machine restarts, so the test
            // restarts it.
            if (powerLost || isDirectory)
            {
                disk.Crash();
            }
            else
            {
                disk.Restart();
            }

            await run.ContinueAsync();
            Assert.That(run.Failure, Is.Null, "the store works after the restart");

            // The data that the first process left only in the page cache was not durable, so later writes must not
            // depend on it.
            disk.Crash();
            await run.VerifyAsync();
        }

        // Threads shift the calls slightly from run to run, so a few of the last calls may not be reached.
        Assert.That(failed, Is.GreaterThan(calls / 2));
    }

    /// <summary>
    /// Runs without a fault, in which everything is acknowledged. The result is the number of calls that can fail.
    /// </summary>
    private static async Task<long> CountCallsAsync(CrashWorkload workload)
    {
        var disk = new SimulatedDisk(new SeededRandom(1));
        var run = new CrashRun(workload, disk, 1);
        await run.RunAsync();
        Assert.That(run.Failure, Is.Null);
        long calls = disk.Calls;
        disk.Crash();
        await run.VerifyAsync();
        return calls;
    }
}
