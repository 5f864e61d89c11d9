using System.Globalization;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;

namespace Keelson.Store.Tests.Host;

/// <summary>The embedding API on a real directory, as the README describes it.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class KeyValueStoreTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    private static StoreOptions Options => new()
    {
        LogSegmentBytes = 4 << 20,
        Failed = static _ => { },
    };

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Put_ThenGet_ReturnsIt()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options);
        PutResult put = await store.PutAsync("greeting", "hello");
        Assert.That(put.Revision, Is.EqualTo(new Revision(2)));
        Assert.That(store.Get("greeting")?.Value.ToString(), Is.EqualTo("hello"));
        Assert.That(store.Get("nothing"), Is.Null);
    }

    [Test]
    public async Task Open_AfterCleanStop_HasEverything()
    {
        await using (KeyValueStore store = KeyValueStore.Open(_directory, Options))
        {
            for (int index = 0; index < 500; index++)
            {
                await store.PutAsync($"key-{index:d3}", $"value-{index}");
            }

            await store.DeleteAsync(KeyRange.Prefix("key-1"));
        }

        await using KeyValueStore again = KeyValueStore.Open(_directory, Options);
        Assert.That(again.Revision, Is.EqualTo(new Revision(502)));
        RangeResult all = again.Range(new RangeQuery { Keys = KeyRange.All });
        Assert.That(all.Count, Is.EqualTo(400));
        Assert.That(all.KeyValues[399].Value.ToString(), Is.EqualTo("value-499"));
        var before = new RangeQuery { Keys = "key-111", Revision = new Revision(400) };
        Assert.That(again.Range(before).Count, Is.EqualTo(1));
    }

    [Test]
    public async Task Open_OnlyToRead_ChangesNoFile()
    {
        await using (KeyValueStore store = KeyValueStore.Open(_directory, Options))
        {
            await store.PutAsync("greeting", "hello");
        }

        (string, DateTime, long)[] before = Files();
        await using (KeyValueStore store = KeyValueStore.Open(_directory, Options))
        {
            Assert.That(store.Get("greeting")?.Value.ToString(), Is.EqualTo("hello"));
        }

        Assert.That(Files(), Is.EqualTo(before));
    }

    [Test]
    public void Within_LittleMemory_SharesItAndStillOpens([Values(1L, 128L << 20, 1L << 40)] long memoryBytes)
    {
        StoreOptions options = Options.Within(memoryBytes);
        Assert.That(options.Check, Throws.Nothing);
        long shares = options.TreeCacheBytesMax + options.ValueCacheBytesMax + options.TailBytesMax
            + options.WaitingBytesMax + (2 * options.Tuning.CheckpointBytes);
        Assert.That(shares, Is.LessThan(Math.Max(memoryBytes / 3, 4 << 20)));
        Assert.That(Options.Within(1L << 40), Is.EqualTo(Options));
    }

    /// <summary>
    /// Neither the number of requests nor their size makes a checkpoint due. The dirty pages do, because they cannot be
    /// evicted.
    /// </summary>
    [Test]
    public async Task Put_DirtiesHalfOfTheTreeCache_IsCheckpointed()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options with { TreeCacheBytesMax = 64 << 10 });
        for (int index = 0; index < 400; index++)
        {
            await store.PutAsync($"{index:d3}{new string('k', 300)}", "v");
        }

        Assert.That(() => File.Exists(Path.Combine(_directory, "root-0")), Is.True.After(60_000, 10));
    }

    [Test]
    public async Task Open_Twice_IsRefused()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options);
        Assert.That(
            () => KeyValueStore.Open(_directory, Options),
            Throws.InstanceOf<DiskException>().With.Message.Contains("open in another process"));
    }

    [Test]
    public async Task Put_ManyAtOnce_AllAnsweredWithDistinctRevisions()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options);
        PutResult[] results = await Task.WhenAll(Enumerable.Range(0, 2000).Select(
            index => store.PutAsync($"key-{index % 50}", $"{index}").AsTask()));
        Assert.That(results.Select(result => result.Revision.Value).Order(), Is.EqualTo(Enumerable.Range(2, 2000)));
    }

    [Test]
    public async Task Transact_ComparedAndSwapped_OnlyOneOfManyWins()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options);
        var txn = new Transaction
        {
            When = [Condition.Missing("lock")],
            Then = [Operation.Put("lock", "mine")],
            Otherwise = [Operation.Get("lock")],
        };
        TransactionResult[] results = await Task.WhenAll(
            Enumerable.Range(0, 20).Select(_ => store.TransactAsync(txn).AsTask()));
        Assert.That(results.Count(result => result.Succeeded), Is.EqualTo(1));
    }

    [Test]
    public async Task Lease_NotKeptAlive_ExpiresWithItsKeys()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options with { LeaseTtlSecondsMin = 1 });
        bool wasAlive = false;
        // On a slow disk, the lease may end before the put has returned.
        for (int attempt = 0; attempt < 10 && !wasAlive; attempt++)
        {
            wasAlive = await TryPutForASecondAsync(store, "session");
        }

        Assert.That(wasAlive, Is.True);
        Assert.That(() => store.Get("session"), Is.Null.After(30_000, 20));
        Assert.That(store.ListLeases(), Is.Empty);
    }

    [Test]
    public async Task Compact_OldRevision_IsRefusedAfterwards()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options);
        await store.PutAsync("a", "1");
        await store.PutAsync("a", "2");
        await store.CompactAsync(store.Revision);
        Assert.That(
            () => store.Range(new RangeQuery { Keys = "a", Revision = new Revision(2) }),
            Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(StoreError.Compacted));
        Assert.That(store.Get("a")?.Value.ToString(), Is.EqualTo("2"));
    }

    [Test]
    public async Task Compact_Physical_CompletesAfterTrimming()
    {
        var observer = new RecordingObserver();
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options with { Observer = observer });
        await Task.WhenAll(Enumerable.Range(0, 5000).Select(index => store.PutAsync("a", $"{index}").AsTask()));
        await store.CompactAsync(store.Revision, physical: true);
        Assert.That(observer.Trims, Is.EqualTo(1));
    }

    [Test]
    public async Task Watch_FromThePast_ReplaysThenFollows()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options);
        await store.PutAsync("a/1", "x");
        await store.PutAsync("b/1", "x");
        List<string> seen = [];
        using var enough = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var options = new WatchChangesOptions { ReturnPrevious = true };
        await foreach (WatchBatch batch in store.WatchAsync(
            KeyRange.Prefix("a/"), new Revision(2), options, enough.Token))
        {
            seen.AddRange(batch.Changes.Select(change => string.Create(
                CultureInfo.InvariantCulture,
                $"{change.KeyValue.ModRevision} {change.KeyValue.Key} {change.IsDelete} {change.Previous?.Value}")));
            if (seen.Count == 1)
            {
                await store.PutAsync("a/1", "y");
                await store.DeleteAsync("a/1");
            }

            if (seen.Count == 3)
            {
                break;
            }
        }

        Assert.That(seen, Is.EqualTo(new[] { "2 a/1 False ", "4 a/1 False x", "5 a/1 True y" }));
    }

    [Test]
    public async Task Watch_CancelledWhileChangesWait_Ends()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options);
        using var enough = new CancellationTokenSource();
        await using IAsyncEnumerator<WatchBatch> watch =
            store.WatchAsync("a", new Revision(2)).GetAsyncEnumerator(enough.Token);
        await store.PutAsync("a", "1");
        await watch.MoveNextAsync();
        await store.PutAsync("a", "2");
        // What this one receives waits for the other one, too.
        await using (IAsyncEnumerator<WatchBatch> other = store.WatchAsync("a", new Revision(3)).GetAsyncEnumerator())
        {
            await other.MoveNextAsync();
        }

        await enough.CancelAsync();
        Assert.That(async () => await watch.MoveNextAsync(), Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task Watch_CompactedStart_IsRefused()
    {
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options);
        await store.PutAsync("a", "1");
        await store.PutAsync("a", "2");
        await store.CompactAsync(new Revision(3));
        await using IAsyncEnumerator<WatchBatch> watch =
            store.WatchAsync("a", new Revision(2)).GetAsyncEnumerator();
        Assert.That(
            async () => await watch.MoveNextAsync(),
            Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(StoreError.Compacted));
    }

    [Test]
    public async Task EachCall_AfterDispose_IsRefused()
    {
        KeyValueStore store = KeyValueStore.Open(_directory, Options);
        await store.DisposeAsync();
        foreach ((string name, Func<KeyValueStore, Task> call) in EmbeddedCalls.All)
        {
            Assert.That(async () => await call(store), Throws.TypeOf<ObjectDisposedException>(), name);
        }

        Assert.That(() => store.Get("a"), Throws.TypeOf<ObjectDisposedException>());
        Assert.That(async () => await store.DisposeAsync(), Throws.Nothing);
    }

    // Goal: a program can block its only thread until a call is done, as a UI, an old web program or a game does.
    [Test]
    public async Task EachCall_BlockingItsOnlyThread_Completes([Values] bool isScheduler)
    {
        KeyValueStore store = KeyValueStore.Open(_directory, Options);
        await store.PutAsync("a", "1");
        foreach ((string name, Func<KeyValueStore, Task> call) in
            EmbeddedCalls.All.Append(("dispose", static store => store.DisposeAsync().AsTask())))
        {
            Task ended = EmbeddedCalls.BlockOnABusyThread(isScheduler, () => call(store));
            await ended.WaitAtMost(TimeSpan.FromSeconds(30), TimeProvider.System);
            Assert.That(ended.IsCompleted, name);
            await ended;
        }
    }

    // Goal: programs from before there was a limit can still store what they always stored.
    [Test]
    public async Task Put_OfMegabytes_WithoutALimit_IsStored()
    {
        const int length = 5 << 20;
        await using KeyValueStore store = KeyValueStore.Open(_directory);
        await store.PutAsync("a", new Bytes(new byte[length]));
        Assert.That(store.Get("a")?.Value.Length, Is.EqualTo(length));
    }

    [Test]
    public async Task Put_AboveTheLimit_IsRefusedAndOneBelowIsNot()
    {
        const int limit = 4000;
        await using KeyValueStore store = KeyValueStore.Open(_directory, Options with { RequestBytesMax = limit });
        Assert.That(
            async () => await store.PutAsync("a", new Bytes(new byte[limit])),
            Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(StoreError.RequestTooLarge));
        await store.PutAsync("a", new Bytes(new byte[limit - 100]));
        Assert.That(store.Get("a")?.Value.Length, Is.EqualTo(limit - 100));
    }

    private (string Name, DateTime Written, long Length)[] Files() =>
        [.. new DirectoryInfo(_directory).GetFiles().OrderBy(static file => file.Name).Select(
            static file => (file.Name, file.LastWriteTimeUtc, file.Length))];

    /// <summary>Whether the key was written, and its lease had time left afterwards.</summary>
    private static async Task<bool> TryPutForASecondAsync(KeyValueStore store, string key)
    {
        LeaseGrant lease = await store.GrantLeaseAsync(TimeSpan.FromSeconds(1));
        try
        {
            await store.PutAsync(key, "alive", new PutOptions { Lease = lease.Id });
            return store.GetLeaseTimeToLive(lease.Id) > TimeSpan.Zero;
        }
        catch (StoreException refusal) when (refusal.Error == StoreError.LeaseNotFound)
        {
            return false;
        }
    }
}
