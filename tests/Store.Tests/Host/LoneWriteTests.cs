using System.Diagnostics;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: writes that are awaited one by one need no second thread, and no other caller pays for it.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LoneWriteTests : IDisposable
{
    private const int Puts = 20 * LoneWrites.RunLength;

    private readonly CallObserver _calls = new();
    private readonly KeyValueStore _store;

    public LoneWriteTests() => _store = KeyValueStore.OpenInMemory(new StoreOptions { Observer = _calls });

    public void Dispose() => _store.Dispose();

    [Test]
    public async Task PutAsync_AwaitedOneByOne_IsAppliedWithinItsCall()
    {
        int puts = await Task.Run(() => PutUntilAsync(Puts));

        Assert.That(_store.Get("ship")!.Version, Is.EqualTo(puts));
    }

    [Test]
    public async Task PutAsync_ThatCanBeCancelled_DoesNotHoldItsCaller()
    {
        using var caller = new CancellationTokenSource();
        await Task.Run(async () =>
        {
            for (int put = 0; put < Puts; put++)
            {
                await StartPutAsync(caller.Token);
            }
        });

        Assert.That(_calls.AppliedWithinCall, Is.Zero);
    }

    [Test]
    public async Task PutAsync_InABurstAfterLoneOnes_SoonStopsHoldingItsCaller()
    {
        Task<PutResult>[] burst = await Task.Run(async () =>
        {
            await PutUntilAsync(1);
            var disk = new TaskCompletionSource();
            _calls.OthersWaitFor = disk.Task;
            Task<PutResult>[] started = [.. Enumerable.Range(0, Puts).Select(_ => StartPutAsync().AsTask())];
            disk.SetResult();
            return started;
        });

        PutResult[] results = await Task.WhenAll(burst);
        Assert.That(_calls.AppliedWithinCall, Is.LessThan(LoneWrites.RunLength));
        Assert.That(results.Select(static each => each.Revision.Value), Is.Ordered.And.Unique);
    }

    private async Task<int> PutUntilAsync(int appliedWithinCall)
    {
        long began = Stopwatch.GetTimestamp();
        int puts = 0;
        for (; _calls.AppliedWithinCall < appliedWithinCall; puts++)
        {
            Assert.That(Stopwatch.GetElapsedTime(began), Is.LessThan(TestWait.Limit), "other threads apply the puts");
            await StartPutAsync();
        }

        return puts;
    }

    private ValueTask<PutResult> StartPutAsync(CancellationToken cancellation = default)
    {
        _calls.CallingThread = Environment.CurrentManagedThreadId;
        try
        {
            return _store.PutAsync("ship", "under way", cancellationToken: cancellation);
        }
        finally
        {
            _calls.CallingThread = 0;
        }
    }

    private sealed class CallObserver : IStoreObserver
    {
        /// <summary>0 between the calls.</summary>
        public int CallingThread { get; set; }

        public int AppliedWithinCall { get; private set; }

        public Task OthersWaitFor { get; set; } = Task.CompletedTask;

        public void Applied(RequestKind kind, StoreError error, TimeSpan elapsed)
        {
            if (Environment.CurrentManagedThreadId == CallingThread)
            {
                AppliedWithinCall++;
            }
            else
            {
                OthersWaitFor.Wait(TestWait.Limit);
            }
        }

        public void LogWritten(int bytes, TimeSpan elapsed)
        {
        }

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
