using System.Collections.Concurrent;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.Store.Tests.Mvcc;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Deletions that are answered before they are written, with threads that read, write and back up meanwhile. The
/// simulator checks the same in virtual time, one thread at a time.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LargeDeletionTests
{
    private const int Keys = 150;
    private const int Rounds = 40;

    private readonly SimulatedDisk _disk = new(new SeededRandom(1));
    private readonly ManualClock _clock = new();
    private readonly ConcurrentQueue<(long Revision, int Keys)> _known = new();
    private volatile bool _isOver;

    [Test]
    [Category("Long")]
    public async Task Reads_OfAllRevisionsWhileKeysAreDeleted_SeeEachAsItWas()
    {
        await using (StoreEngine engine = Open())
        {
            Task[] readers = [.. Enumerable.Range(0, 3).Select(seed => Task.Run(() => ReadUntilOver(engine, seed)))];
            for (int round = 0; round < Rounds; round++)
            {
                long lease = round + 1;
                await RunAsync(engine, new Model.Operation.LeaseGrant(lease, 100));
                await RunAsync(engine, [.. Enumerable.Range(0, Keys).Select(key =>
                    new Model.Operation.Put($"a{key:d3}", "value") { Lease = key % 2 == 0 ? lease : 0 })]);
                _known.Enqueue((engine.State.Revision.Value, Keys));
                var beside = new Model.Operation.Put("b", "in the same batch");
                await RunAsync(engine, beside, new Model.Operation.LeaseRevoke(lease), beside);
                _known.Enqueue((engine.State.Revision.Value, Keys / 2));
                await RunAsync(engine, beside, new Model.Operation.DeleteRange("a", "b"), beside);
                _known.Enqueue((engine.State.Revision.Value, 0));
                await engine.PutAsync("a!", "first of the next ones");
                _known.Enqueue((engine.State.Revision.Value, 1));
                await engine.DeleteAsync("a!");
            }

            _isOver = true;
            await Task.WhenAll(readers).WaitAsync(TestWait.Limit);
            HistoryHash? hash = (await engine.Snapshots.HashAsync(engine.State.Revision.Value)).Hash;
            Assert.That(hash, Is.Not.Null);
        }

        Assert.That(StoreVerification.Run(_disk, static _ => { }), Is.Empty);
    }

    [Test]
    public async Task Watch_FromBeforeAndFromWithinADeletion_GetsEachEventOnceAndInOrder()
    {
        await using StoreEngine engine = Open();
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => engine.PutAsync($"a{key:d3}", "value")));
        long before = engine.State.Revision.Value;
        await engine.DeleteAsync("a");
        await engine.PutAsync("a001", "again");
        Task<IReadOnlyList<Model.WatchEvent>> late = WatchReading.ReadAsync(engine, from: 0, 1);
        IReadOnlyList<Model.WatchEvent> all = await WatchReading.ReadAsync(engine, before + 1, Keys + 1);
        await engine.PutAsync("b", "value");
        Assert.That(all.Take(Keys).Select(each => each.KeyValue.Key), Is.EqualTo(
            Enumerable.Range(0, Keys).Select(key => $"a{key:d3}")));
        Assert.That(all.Take(Keys), Is.All.Matches<Model.WatchEvent>(
            each => each is { Deleted: true, Previous.Value: "value" } && each.KeyValue.ModRevision == before + 1));
        Assert.That(all[^1], Is.EqualTo(new Model.WatchEvent(false, all[^1].KeyValue, null)));
        Assert.That((await late).Single().KeyValue.Key, Is.EqualTo("b"));
    }

    [Test]
    public void Hash_BegunWithinADeletion_NeedsNoOtherThreadOfThePool()
    {
        const int Others = 500;
        var tuning = new EngineTuning { LargeRequestKeys = 1, DeletionStepVersions = 1 };
        var engine = StoreEngine.OpenEmbedded(new MemoryDisk(), new StoreOptions { Tuning = tuning });
        using var mayLeave = new ManualResetEventSlim();
        Task[] others = [.. Enumerable.Range(0, Others).Select(_ => Task.Run(mayLeave.Wait))];
        var hashing = new Thread(() =>
        {
            for (int key = 0; key < Keys; key++)
            {
                engine.ProposeInline(RequestKind.Put, request => RequestEncoder.Put(request, $"{key}", "value", null));
            }

            engine.ProposeInline(RequestKind.DeleteRange, request => RequestEncoder.DeleteRange(request, KeyRange.All));
            engine.Snapshots.Hash(0, out _);
        });
        hashing.Start();
        bool isDone = hashing.Join(TestWait.Limit);
        mayLeave.Set();
        Task.WaitAll(others);
        hashing.Join();
        engine.DisposeAsync().AsTask().Wait();
        Assert.That(isDone, "the deletion does not go on");
    }

    [Test]
    public async Task Backup_BegunWithinADeletion_HasWhatWasAcknowledged()
    {
        await using StoreEngine engine = Open();
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => engine.PutAsync($"a{key:d3}", "value")));
        await engine.DeleteAsync("a");
        await engine.PutAsync("b", "value");
        using var backup = new MemoryStream();
        Assert.That(
            await engine.Snapshots.WriteAsync(backup, CancellationToken.None), Is.EqualTo(engine.State.Revision));
    }

    private static Task RunAsync(StoreEngine engine, params Model.Operation[] operations) =>
        Task.WhenAll(operations.Select(operation => engine.ProposeAsync(
            ModelRequests.KindOf(operation), ModelRequests.Encode(operation), null).AsTask()));

    private StoreEngine Open() => SimulatedEngine.Open(_disk, _clock, SimulatedEngine.Busy);

    private void ReadUntilOver(StoreEngine engine, int seed)
    {
        var random = new SeededRandom((ulong)seed);
        while (!_isOver)
        {
            if (_known.IsEmpty)
            {
                continue;
            }

            (long revision, int keys) = _known.ElementAt(random.Below(_known.Count));
            var query = new RangeQuery
            {
                Keys = KeyRange.Prefix("a"),
                Revision = new Revision(revision),
                CountOnly = random.Below(2) == 0,
            };
            var request = new ProtoBuffer();
            var response = new ProtoBuffer();
            RequestEncoder.Range(request, query);
            StoreError error = engine.Range(RangeRequest.Parse(request.Written), response, out Revision current);
            Assert.That(error, Is.EqualTo(StoreError.None));
            Assert.That(ResponseDecoder.Range(response.Written, current).Count, Is.EqualTo(keys), $"at {revision}");
            request.Release();
            response.Release();
        }
    }
}
