using System.Runtime.CompilerServices;
using Keelson.Store.Host.Disk;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Tests.Host;

/// <summary>Writes of code that does not await.</summary>
public sealed class WaitingCallTests
{
    [Test]
    public void Put_WhileNobodyElseWrites_IsWrittenAndAppliedByItsCaller()
    {
        const int Puts = 100;
        var observer = new ThreadObserver(Environment.CurrentManagedThreadId);
        using var store = KeyValueStore.Open(new MemoryDisk(), new StoreOptions { Observer = observer });
        for (int put = 1; put <= Puts; put++)
        {
            PutResult result = store.Put("ship", $"{put}", new PutOptions { ReturnPrevious = true });
            Assert.That(result.Previous?.Value.ToString(), Is.EqualTo(put == 1 ? null : $"{put - 1}"));
        }

        // Others make some of the steps: when a new log segment is ready, for example.
        Assert.That(observer.Written, Is.GreaterThan(Puts / 2));
        Assert.That(observer.Applied, Is.GreaterThan(Puts / 2));
    }

    [Test]
    public void Puts_OfManyThreads_AllTakePlace()
    {
        const int Threads = 32;
        const int Puts = 200;
        using var store = KeyValueStore.OpenInMemory();
        long[] revisions = new long[Threads * Puts];
        Thread[] threads = [.. Enumerable.Range(0, Threads).Select(thread => new Thread(() =>
        {
            for (int put = thread * Puts; put < (thread + 1) * Puts; put++)
            {
                revisions[put] = store.Put($"{put}", $"{put}").Revision;
            }
        }))];
        Array.ForEach(threads, static thread => thread.Start());
        Array.ForEach(threads, static thread => Assert.That(thread.Join(TimeSpan.FromMinutes(1)), "a put hangs"));
        Assert.That(revisions, Is.Unique);
        foreach (KeyValue candidate in store.Range(KeyRange.All).KeyValues)
        {
            Assert.That(candidate.ModRevision.Value, Is.EqualTo(revisions[int.Parse(candidate.Key.ToString(), null)]));
        }
    }

    [Test]
    public void Puts_WhileOthersHoldTheThreadPool_NeedNoThreadOfIt()
    {
        const int Others = 500;
        const int Threads = 8;
        const int Puts = 5_000;
        using var mayLeave = new ManualResetEventSlim();
        using var store = KeyValueStore.OpenInMemory();
        Task[] others = [.. Enumerable.Range(0, Others).Select(_ => Task.Run(mayLeave.Wait))];
        Thread[] threads = [.. Enumerable.Range(0, Threads).Select(thread => new Thread(() =>
        {
            for (int put = 0; put < Puts; put++)
            {
                store.Put($"{thread}", $"{put}");
            }
        }))];
        Array.ForEach(threads, static thread => thread.Start());
        bool isDone = Array.TrueForAll(threads, static thread => thread.Join(TestWait.Limit));
        mayLeave.Set();
        Task.WaitAll(others);
        Array.ForEach(threads, static thread => thread.Join());
        Assert.That(isDone, "a put hangs");
    }

    /// <summary>64 tasks that waited for the result of an asynchronous call took 13 s.</summary>
    [Test]
    public void PutAsync_WhoseResultIsAwaitedOnAllThreadsOfThePool_NeedsNoThreadOfIt()
    {
        const int Tasks = 500;
        using var store = KeyValueStore.OpenInMemory();
        Task[] tasks = [.. Enumerable.Range(0, Tasks).Select(task => Task.Run(() =>
        {
            for (int put = 0; put < 10; put++)
            {
                _ = store.PutAsync($"{task}", $"{put}").AsTask().GetAwaiter().GetResult();
            }
        }))];
        // The pool alone would add threads for minutes.
        Assert.That(Task.WaitAll(tasks, TimeSpan.FromSeconds(20)), "calls hang");
    }

    /// <summary>Another thread reads for a long response, and told its caller of it by one of the pool.</summary>
    [Test]
    public void Transact_WithALongAnswerWhileOthersHoldTheThreadPool_NeedsNoThreadOfIt()
    {
        const int Others = 500;
        const int Keys = 20;
        using var mayLeave = new ManualResetEventSlim();
        var tuning = new EngineTuning { LargeRequestKeys = Keys / 2 };
        using var store = KeyValueStore.OpenInMemory(new StoreOptions { Tuning = tuning });
        for (int key = 0; key < Keys; key++)
        {
            store.Put($"{key}", "1");
        }

        Task[] others = [.. Enumerable.Range(0, Others).Select(_ => Task.Run(mayLeave.Wait))];
        TransactionResult? result = null;
        var caller = new Thread(() => result = store.Transact(new Transaction
        {
            Then = [Operation.Put("ship", "1"), Operation.Get(KeyRange.All)],
        }));
        caller.Start();
        bool isDone = caller.Join(TestWait.Limit);
        mayLeave.Set();
        Task.WaitAll(others);
        caller.Join();
        Assert.That(isDone, "the answer did not come");
        Assert.That(result!.Results[1].KeyValues, Has.Count.EqualTo(Keys + 1));
    }

    /// <summary>A program that closed 64 stores at once, each on a thread of the pool, waited 13 s.</summary>
    [Test]
    public void Dispose_WhileOthersHoldTheThreadPool_NeedsNoThreadOfIt()
    {
        const int Others = 500;
        using var mayLeave = new ManualResetEventSlim();
        var store = KeyValueStore.OpenInMemory();
        store.Put("ship", "1");
        Task[] others = [.. Enumerable.Range(0, Others).Select(_ => Task.Run(mayLeave.Wait))];
        var closing = new Thread(store.Dispose);
        closing.Start();
        bool isClosed = closing.Join(TestWait.Limit);
        mayLeave.Set();
        Task.WaitAll(others);
        closing.Join();
        Assert.That(isClosed, "the store did not close");
    }

    /// <summary>A store that a web server opened in its first request kept all that belongs to this request.</summary>
    [Test]
    public void Calls_KeepNothingOfTheirCallersContext([Values] bool isSuppressed)
    {
        KeyValueStore? store = null;
        WeakReference value = RunWithAValue(() =>
        {
            using AsyncFlowControl control = isSuppressed ? ExecutionContext.SuppressFlow() : default;
            store = KeyValueStore.OpenInMemory();
            store.Put("ship", "1");
        });
        GC.Collect();
        Assert.That(value.IsAlive, Is.False);
        store!.Dispose();
    }

    [Test]
    public void Refusals_ReachTheCaller()
    {
        using var store = KeyValueStore.OpenInMemory();
        Assert.That(() => store.Put("", "a"), IsRefused(StoreError.EmptyKey));
        Assert.That(() => store.Put("a", "a", new PutOptions { Lease = 7 }), IsRefused(StoreError.LeaseNotFound));
        Assert.That(store.Transact(new Transaction { Then = [Operation.Put("a", "1")] }).Succeeded, Is.True);
        Assert.That(store.Delete(KeyRange.All).Deleted, Is.EqualTo(1));
    }

    /// <summary>The value is gone when nobody has kept the context.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    internal static WeakReference RunWithAValue(Action action)
    {
        var value = new object();
        var caller = new Thread(() =>
        {
            new AsyncLocal<object?>().Value = value;
            action();
        });
        caller.Start();
        caller.Join();
        return new WeakReference(value);
    }

    private static NUnit.Framework.Constraints.IResolveConstraint IsRefused(StoreError error) =>
        Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(error);

    /// <summary>Counts what one thread does.</summary>
    private sealed class ThreadObserver(int thread) : IStoreObserver
    {
        public int Written { get; private set; }

        public int Applied { get; private set; }

        public void LogWritten(int bytes, TimeSpan elapsed) =>
            Written += Environment.CurrentManagedThreadId == thread ? 1 : 0;

        void IStoreObserver.Applied(RequestKind kind, StoreError error, TimeSpan elapsed) =>
            Applied += Environment.CurrentManagedThreadId == thread ? 1 : 0;

        public void TrimSliced(TimeSpan elapsed)
        {
        }

        public void Trimmed(TimeSpan elapsed)
        {
        }

        public void Checkpointed(TimeSpan elapsed, TimeSpan commit)
        {
        }

        public void Reclaimed(TimeSpan elapsed)
        {
        }
    }
}
