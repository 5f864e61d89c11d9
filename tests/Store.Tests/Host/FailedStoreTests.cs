using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Simulation.Disk;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Goal: after a disk failure, the calls of a program with an embedded store end with the reason, and the program
/// continues.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class FailedStoreTests
{
    private readonly SimulatedDisk _disk = new(new SeededRandom(1));

    [Test]
    public async Task EachCall_AfterAFailedWrite_ReportsWhatFailed()
    {
        await using KeyValueStore store = Open();
        await store.PutAsync("a", "1");
        await FailAsync(store);
        foreach ((string name, Func<KeyValueStore, Task> call) in EmbeddedCalls.All)
        {
            Assert.That(async () => await call(store), IsFailed, name);
        }

        Assert.That(() => store.Get("a"), IsFailed);
        Assert.That(store.ListLeases, IsFailed);
    }

    [Test]
    public async Task Calls_InProgressWhenTheDiskFails_ReportWhatFailed()
    {
        await using KeyValueStore store = Open();
        await using IAsyncEnumerator<WatchBatch> watch = store.WatchAsync("a").GetAsyncEnumerator();
        Task<bool> watching = watch.MoveNextAsync().AsTask();
        _disk.Faults = static call => FailWrites(call);
        Task<PutResult>[] puts = [.. Enumerable.Range(0, 50).Select(index => store.PutAsync($"{index}", "1").AsTask())];
        foreach (Task<PutResult> put in puts)
        {
            Assert.That(async () => await put, IsFailed);
        }

        Assert.That(async () => await watching, IsFailed);
    }

    [Test]
    public async Task Open_AfterAFailure_HasEveryAcknowledgedWrite()
    {
        await using (KeyValueStore store = Open())
        {
            await store.PutAsync("a", "1");
            await FailAsync(store);
        }

        _disk.Faults = null;
        _disk.Restart();
        await using KeyValueStore again = Open();
        Assert.That(again.Get("a")?.Value.ToString(), Is.EqualTo("1"));
        Assert.That(async () => await again.PutAsync("a", "2"), Throws.Nothing);
    }

    [Test]
    public async Task Failure_IsLoggedOnceAndReportedToTheProgram()
    {
        using var log = new FailureLog();
        List<Exception> told = [];
        var options = new StoreOptions { LoggerFactory = log, Failed = told.Add };
        await using (KeyValueStore store = KeyValueStore.Open(_disk, options))
        {
            await FailAsync(store);
            await FailAsync(store);
        }

        Assert.That(told, Has.Count.EqualTo(1).And.All.TypeOf<DiskException>());
        Assert.That(log.Critical, Is.EqualTo(told));
    }

    [Test]
    public void Reads_OfADiskThatCannotBeRead_SayIt()
    {
        const int Leases = 2000;
        _disk.DiesOfFault = false;
        using (KeyValueStore store = Open())
        {
            for (long lease = 1; lease <= Leases; lease++)
            {
                store.GrantLease(TimeSpan.FromHours(1), new LeaseId(lease));
                store.Put($"{lease}", "1", new PutOptions { Lease = new LeaseId(lease) });
            }
        }

        using KeyValueStore again = Open();
        _disk.Faults = static call =>
            call.Kind == DiskCallKind.Read ? new DiskFault(DiskFaultKind.ErrorBefore) : DiskFault.None;
        Assert.Multiple(() =>
        {
            Assert.That(() => again.Get("7"), Throws.TypeOf<StoreDiskException>());
            Assert.That(() => again.Range(KeyRange.All), Throws.TypeOf<StoreDiskException>());
            Assert.That(again.ListLeases, Throws.TypeOf<StoreDiskException>());
            Assert.That(() => again.GetLeaseTimeToLive(new LeaseId(Leases / 2)), Throws.TypeOf<StoreDiskException>());
            Assert.That(async () => await again.HashAsync(), Throws.TypeOf<StoreDiskException>());
            Assert.That(async () => await again.SnapshotAsync(Stream.Null), Throws.TypeOf<StoreDiskException>());
        });
        _disk.Faults = null;
    }

    /// <summary>Its long response is read later, when the transaction has taken place.</summary>
    [Test]
    public void Transact_WhoseAnswerCannotBeRead_SaysIt()
    {
        const int Keys = 100;
        _disk.DiesOfFault = false;
        var options = new StoreOptions { Tuning = new EngineTuning { LargeRequestKeys = Keys / 2 } };
        using (var store = KeyValueStore.Open(_disk, options))
        {
            for (int key = 0; key < Keys; key++)
            {
                store.Put($"{key}", "1");
            }
        }

        using var again = KeyValueStore.Open(_disk, options);
        _disk.Faults = static call =>
            call.Kind == DiskCallKind.Read && call.File.StartsWith("history-", StringComparison.Ordinal)
                ? new DiskFault(DiskFaultKind.ErrorBefore)
                : DiskFault.None;
        var transaction = new Transaction { Then = [Operation.Put("ship", "1"), Operation.Get(KeyRange.All)] };
        Assert.That(() => again.Transact(transaction), Throws.TypeOf<StoreDiskException>());
        _disk.Faults = null;
        Assert.That(again.Get("ship"), Is.Not.Null);
    }

    /// <summary>An election took it for a store that goes on, and waited before it tried again.</summary>
    [Test]
    public async Task Calls_InProgressWhenTheStoreCloses_SayThatItWasClosed()
    {
        var gate = new LogGate();
        KeyValueStore store = Open();
        await store.PutAsync("a", "1");
        _disk.Faults = gate.Pass;
        gate.Close();
        Task first = store.PutAsync("a", "2").AsTask();
        await TestWait.UntilAsync(() => gate.IsHolding, "a write began");
        Task second = store.PutAsync("a", "3").AsTask();
        var closing = Task.Run(store.Dispose);
        Assert.That(
            async () => await second,
            Throws.TypeOf<StoreException>().With.InnerException.TypeOf<ObjectDisposedException>());
        gate.Open();
        await Task.WhenAll(first, closing);
    }

    /// <summary>The store never closed: whoever waited on the thread that failed had left the loop unended.</summary>
    [Test]
    public void Dispose_AfterTheProgramsHandlerThrew_Returns([Values] bool isOnOwnThread)
    {
        var store = KeyValueStore.Open(_disk, new StoreOptions { Failed = static _ => throw new IOException() });
        store.Put("a", "1");
        _disk.Faults = static call => FailWrites(call);
        Assert.That(
            async () => _ = isOnOwnThread ? store.Put("a", "2") : await store.PutAsync("a", "2"), IsFailed);
        Assert.That(Task.Run(store.Dispose).Wait(TestWait.Limit), Is.True);
    }

    private static NUnit.Framework.Constraints.IResolveConstraint IsFailed =>
        Throws.TypeOf<StoreException>().With.Property(nameof(StoreException.Error)).EqualTo(StoreError.Stopped)
            .And.InnerException.TypeOf<DiskException>();

    private static DiskFault FailWrites(DiskCall call) =>
        call.Kind is DiskCallKind.Write or DiskCallKind.WriteDurable or DiskCallKind.Sync
            ? new DiskFault(DiskFaultKind.ErrorBefore, DiskError.Failed)
            : DiskFault.None;

    private async Task FailAsync(KeyValueStore store)
    {
        _disk.Faults = static call => FailWrites(call);
        Assert.That(async () => await store.PutAsync("b", "1"), IsFailed);
    }

    /// <summary>Uses the default options.</summary>
    private KeyValueStore Open() => KeyValueStore.Open(_disk, new StoreOptions());
}
