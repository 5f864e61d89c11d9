using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Processes;

namespace Keelson.Cli.Tests.Memory;

/// <summary>
/// Goal: the server handles a database several times larger than its memory. It runs under a limit, and every response
/// is checked against computed data.
/// </summary>
/// <remarks>
/// KEELSON_MEMORY_TEST_FACTOR=n makes the data n times larger under the same limit (make test-memory).
/// </remarks>
[Category("Native")]
internal sealed class LargerThanMemoryTests
{
    private const long LimitBytes = 128L << 20;
    private const int GroupsPerFactor = 220;
    private const int Rounds = 3;
    private const int ReadsCount = 80;
    private const int ListsCount = 10;
    private const int ListKeys = 25;

    private readonly Random _random = new(20_26);
    private string _directory = null!;
    private WideKeys _keys = null!;
    private long _compacted = 1;
    private long _revision = 1;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Store_DataOfSeveralTimesItsMemory_AnswersEverything()
    {
        string factor = Environment.GetEnvironmentVariable("KEELSON_MEMORY_TEST_FACTOR") ?? "1";
        _keys = new WideKeys(GroupsPerFactor * int.Parse(factor, CultureInfo.InvariantCulture));
        using var limit = MemoryLimit.Create(LimitBytes);
        await using var store = new LimitedStore(limit, _directory);
        await store.StartAsync();
        await WriteAsync(store, Rounds * _keys.Groups);
        await CheckReadsAsync(store);
        await CheckWatchAsync(store, _revision - (_keys.Groups / 2));
        await CompactAsync(store);
        await CheckReadsAsync(store);

        await store.StopAsync();
        await store.StartAsync();
        await CheckReadsAsync(store);

        await KillWhileWritingAsync(store);
        await store.StartAsync();
        await AdoptRevisionAsync(store);
        await CheckReadsAsync(store);
        await WriteAsync(store, 10);
        await CheckWatchAsync(store, _compacted);
        // More data would not fit into one gRPC message.
        if (factor == "1")
        {
            await ReadEverythingAtOnceAsync(store);
        }

        Assert.Multiple(() =>
        {
            Assert.That(limit.KillsCount, Is.Zero);
            Assert.That(store.AnonymousBytesMax, Is.LessThan(limit.Bytes));
        });
        TestContext.Out.WriteLine(
            $"{_revision * WideKeys.GroupKeys * (long)WideKeys.ValueBytes >> 20} MiB of values under "
            + $"{limit.Bytes >> 20} MiB (enforced: {limit.IsEnforced}): {store.AnonymousBytesMax >> 20} MiB at most");
        await store.StopAsync();

        (string program, string[] arguments) = limit.Wrap([.. KeelsonProcess.Program, "store", "verify", _directory]);
        using var verify = KeelsonProcess.StartWrapped(program, arguments);
        Assert.That(await verify.WaitForExitAsync(), Is.Zero, verify.Text);
    }

    private async Task ReadEverythingAtOnceAsync(LimitedStore store)
    {
        var all = new RangeCommand(KeyBounds.All) { SortOrder = RangeRequest.Types.SortOrder.Descend };
        CheckAll([.. (await store.ReadAsync(all)).Values.Reverse()], _revision);

        var command = new DeleteRangeCommand(KeyBounds.All) { ReturnPrevious = true };
        CheckAll((await store.Client.DeleteRangeAsync(command, default)).Value!.Previous, _revision);
        var deletion = new WatchCommand(KeyBounds.All) { Start = new Revision(++_revision), ReturnPrevious = true };
        WatchReply last = await store.Client.WatchAsync(deletion, default)
            .FirstAsync(static reply => reply.End is not null || reply.Events.Count > 0);
        Assert.That(last.End, Is.Null, store.Text);
        CheckAll([.. last.Events.Select(static each => each.Previous).OfType<StoredValue>()], _revision - 1);
        store.Measure();
    }

    private void CheckAll(IReadOnlyList<StoredValue> values, long revision)
    {
        Assert.That(values, Has.Count.EqualTo(_keys.Count));
        for (int place = 0; place < values.Count; place++)
        {
            CheckValue(values[place], _keys.InOrder(place), revision);
        }
    }

    private async Task WriteAsync(LimitedStore store, int groups)
    {
        for (int group = 0; group < groups; group++)
        {
            await store.WriteAsync(_keys, ++_revision);
        }
    }

    private async Task CheckReadsAsync(LimitedStore store)
    {
        for (int read = 0; read < ReadsCount; read++)
        {
            await CheckListAsync(store, _random.Next(_keys.Count), 1);
        }

        for (int list = 0; list < ListsCount; list++)
        {
            await CheckListAsync(store, _random.Next(_keys.Count - ListKeys), ListKeys);
        }

        RangeReply count = await store.ReadAsync(new RangeCommand(KeyBounds.All) { CountOnly = true });
        Assert.That(count.Count, Is.EqualTo(_keys.Count));
    }

    /// <summary>Lists adjacent keys at some revision.</summary>
    private async Task CheckListAsync(LimitedStore store, int place, int limit)
    {
        long revision = _random.NextInt64(Math.Max(_compacted, _keys.Groups + 1), _revision + 1);
        RangeReply result = await store.ReadAsync(
            new RangeCommand(KeyBounds.From(_keys.Key(_keys.InOrder(place))))
            {
                Limit = limit,
                Revision = new Revision(revision),
            });
        Assert.That(result.Values, Has.Count.EqualTo(limit));
        for (int index = 0; index < limit; index++)
        {
            CheckValue(result.Values[index], _keys.InOrder(place + index), revision);
        }
    }

    private void CheckValue(StoredValue value, int key, long revision)
    {
        long modified = _keys.Modified(key, revision);
        bool isRight = value.Key.Span.SequenceEqual(_keys.Key(key).Span)
            && value.ModRevision.Value == modified
            && value.Version == _keys.Version(key, revision)
            && value.Value.Span.SequenceEqual(WideKeys.Value(key, modified));
        Assert.That(isRight, $"key {key} at revision {revision}: modified {value.ModRevision}, not {modified}?");
    }

    /// <summary>Watches from an old revision, whose events are read from disk.</summary>
    private async Task CheckWatchAsync(LimitedStore store, long start)
    {
        long next = start;
        var query = new WatchCommand(KeyBounds.All) { Start = new Revision(start) };
        await foreach (WatchReply batch in store.Client.WatchAsync(query, CancellationToken.None))
        {
            Assert.That(batch.End, Is.Null, store.Text);
            store.Measure();
            foreach (IGrouping<long, WatchEvent> change in batch.Events.GroupBy(each => each.Current.ModRevision.Value))
            {
                Assert.That(change.Key, Is.EqualTo(next++));
                foreach ((WatchEvent item, int key) in change.Zip(_keys.Written(change.Key)))
                {
                    CheckValue(item.Current, key, change.Key);
                }

                Assert.That(change.Count(), Is.EqualTo(WideKeys.GroupKeys));
            }

            if (next > _revision)
            {
                return;
            }
        }

        Assert.Fail($"the watch ended at revision {next}");
    }

    private async Task CompactAsync(LimitedStore store)
    {
        _compacted = _revision - _keys.Groups;
        await store.CompactAsync(_compacted);
    }

    /// <summary>Kills the server during a write. Only that write may be lost.</summary>
    private async Task KillWhileWritingAsync(LimitedStore store)
    {
        await WriteAsync(store, _keys.Groups / 3);
        ValueTask<Rpc.RpcResult<TxnReply>> last = store.TryWriteAsync(_keys, _revision + 1);
        await store.KillAsync();
        if ((await last).Status == Rpc.RpcStatus.OK)
        {
            _revision++;
        }
    }

    private async Task AdoptRevisionAsync(LimitedStore store)
    {
        long revision = await store.RevisionAsync();
        Assert.That(revision, Is.InRange(_revision, _revision + 1));
        _revision = revision;
    }
}
