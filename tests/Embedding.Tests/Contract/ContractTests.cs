using Keelson.Base.Identity;
using Keelson.Embedding.Tests.Cluster;
using Keelson.Embedding.Tests.Remote;
using Keelson.Remote;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Contract;

/// <summary>
/// Goal: a program cannot tell which store it has. Method: the same tests for all, with two programs that share the
/// store through different members.
/// </summary>
[TestFixture("embedded")]
[TestFixture("replicated", Category = "Long")]
[TestFixture("remote", Category = "Long")]
[TestFixture("etcd", Category = "System")]
[TestFixture("etcd proxy", Category = "System")]
[TestFixture("keelson proxy", Category = "Slow")]
[Parallelizable(ParallelScope.Self)]
public sealed partial class ContractTests(string kind)
{
    private readonly Stack<IAsyncDisposable> _opened = [];
    private TestServers? _servers;
    private IKeelsonStore _one = null!;
    private IKeelsonStore _other = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        if (kind == "embedded")
        {
            _one = _other = Own(KeyValueStore.OpenInMemory());
        }
        else if (kind == "etcd")
        {
            _servers = new TestServers(kind, 3);
            await _servers.StartAsync();
            (_one, _other) = (Connect(_servers.Options.Endpoints[0]), Connect(_servers.Options.Endpoints[1]));
        }
        else if (kind.Split(' ') is [var program, "proxy"])
        {
            _servers = new TestServers(program, 1);
            await _servers.StartAsync();
            Uri proxy = _servers.StartProxy("grpc-proxy");
            (_one, _other) = (Connect(proxy), Connect(proxy));
        }
        else
        {
            TestReplicas replicas = Own(new TestReplicas());
            await replicas.StartAsync(3);
            (_one, _other) = kind == "replicated"
                ? (replicas[0].Store, replicas[1].Store)
                : (Connect(replicas.ClientsOf(0)), Connect(replicas.ClientsOf(1)));
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        while (_opened.TryPop(out IAsyncDisposable? opened))
        {
            await opened.DisposeAsync();
        }

        _servers?.Dispose();
    }

    [SetUp]
    public async Task ClearAsync() => await _one.DeleteAsync(KeyRange.All);

    [Test]
    public async Task Reads_AfterAnotherProgramsWrite_SeeIt()
    {
        for (int round = 0; round < 60; round++)
        {
            (IKeelsonStore writer, IKeelsonStore reader) = round % 2 == 0 ? (_one, _other) : (_other, _one);
            Revision put = (await writer.PutAsync("k", $"{round}")).Revision;
            bool isSeen = (round % 5) switch
            {
                0 => (await reader.GetAsync("k"))?.ModRevision == put,
                1 => (await reader.RangeAsync(KeyRange.All)).Revision == put,
                2 => await reader.EnumerateAsync(KeyRange.All).AnyAsync(found => found.ModRevision == put),
                3 => (await reader.GetPageAsync(KeyRange.All)).Revision == put,
                _ => await reader.TransactAsync(new Transaction { When = [Condition.Unchanged("k", put)] })
                    is { Succeeded: true, Results: [] },
            };
            Assert.That(isSeen, $"in round {round}");
        }
    }

    [Test]
    public async Task Writes_ReturnRevisionsAndPreviousVersions()
    {
        byte[] key = [0, 255, 128];
        Revision first = (await _one.CreateAsync(key, "")).Revision;
        var made = new KeyValue { Key = key, Value = "", CreateRevision = first, ModRevision = first, Version = 1 };

        Assert.That(await _other.CreateAsync(key, "b"), Is.EqualTo(new ConditionalPutResult(false, first, made)));
        Assert.That(_one.Put(key, "c", new() { ReturnPrevious = true }), Is.EqualTo(new PutResult(first + 1, made)));
        Assert.That((await _other.UpdateAsync(key, "d", first)).Succeeded, Is.False);
        Assert.That((await _other.UpdateAsync(key, "e", first + 1)).Succeeded, Is.True);
        Assert.That(_one.Delete(KeyRange.All), Is.EqualTo(new DeleteResult(first + 3, 1)));
        Assert.That(_one.Get(key), Is.Null);
        Assert.That(_one.Range(new RangeQuery { Keys = KeyRange.All, Revision = first }).KeyValues, Is.EqualTo([made]));
        Assert.That(_one.Revision.Value, Is.EqualTo(first + 3));
    }

    [Test]
    public async Task Transaction_ReturnsTheResultOfEachOperation()
    {
        await _one.PutAsync("a", "1");
        TransactionResult result = await _other.TransactAsync(new Transaction
        {
            When = [Condition.Value("a", Comparison.Equal, "1"), Condition.Missing("b")],
            Then =
            [
                Operation.Put("b", "2"),
                Operation.Get(new RangeQuery { Keys = KeyRange.All, Limit = 1, KeysOnly = true }),
                Operation.Nested(new() { When = [Condition.Exists("b")], Otherwise = [Operation.Delete("a")] }),
            ],
        });

        Assert.That(result is { Succeeded: true, Results.Count: 3 });
        Assert.That(result.Results[1] is { Count: 2, KeyValues: [{ Value.IsEmpty: true }] });
        Assert.That(result.Results[2].Nested is { Succeeded: false, Results: [{ Count: 1 }] });
    }

    [Test]
    public async Task Refusals_HaveTheSameErrors()
    {
        Revision now = (await _one.PutAsync("k", "v")).Revision;
        await _one.CompactAsync(now, physical: true);
        RangeQuery all = KeyRange.All;
        Operation put = Operation.Put("k", "");
        Operation[] many = [.. Enumerable.Repeat(Operation.Get("k"), 129)];
        // etcd's grpc-proxy takes 3 MB, and refuses to pass them on.
        int barelyTooLarge = _servers is null ? 65 << 20 : 3 << 20;
        (StoreError, Func<Task>)[] cases =
        [
            (StoreError.EmptyKey, async () => await _one.GetAsync("")),
            (StoreError.EmptyKey, () => _one.WatchAsync("").CollectAsync()),
            (StoreError.Compacted, async () => await _one.RangeAsync(all with { Revision = now - 1 })),
            (StoreError.Compacted, () => _one.WatchAsync("k", from: now - 1).CollectAsync()),
            (StoreError.FutureRevision, async () => await _one.RangeAsync(all with { Revision = now + 9 })),
            (StoreError.DuplicateKey, async () => await _one.TransactAsync(new() { Then = [put, put] })),
            (StoreError.TooManyOperations, async () => await _one.TransactAsync(new() { Then = many })),
            (StoreError.LeaseNotFound, async () => await _one.RevokeLeaseAsync(new LeaseId(404))),
            (StoreError.LeaseTtlTooLarge, async () => await _one.GrantLeaseAsync(TimeSpan.FromDays(200_000))),
            (StoreError.RequestTooLarge, async () => await _one.PutAsync("k", new byte[65 << 20])),
            (StoreError.RequestTooLarge, async () => await _one.PutAsync("k", new byte[barelyTooLarge])),
        ];

        foreach ((StoreError error, Func<Task> call) in cases)
        {
            Assert.That(await Patience.ErrorOfAsync(call), Is.EqualTo(error));
        }

        await Assert.CatchAsync<OperationCanceledException>(async () => await _one.GetAsync("k", new(canceled: true)));
        Assert.That(_one.CompactRevision, Is.EqualTo(now));
    }

    [Test]
    public async Task Lease_IsRenewedListedAndRevoked_ByAnyProgram()
    {
        LeaseGrant lease = await _one.GrantLeaseAsync(TimeSpan.FromSeconds(99.5));
        await _other.PutAsync("k", "v", new PutOptions { Lease = lease.Id });

        Assert.That(lease.TimeToLive.TotalSeconds, Is.EqualTo(100));
        Assert.That(await _other.KeepLeaseAliveAsync(lease.Id), Is.True);
        Assert.That((await _other.GetLeaseTimeToLiveAsync(lease.Id))?.TotalSeconds, Is.InRange(40, 102));
        Assert.That(await _other.ListLeasesAsync(), Has.Member(lease.Id));

        await _other.RevokeLeaseAsync(lease.Id);
        Assert.That(await _one.GetAsync("k"), Is.Null);
        Assert.That(await _one.KeepLeaseAliveAsync(lease.Id), Is.False);
        Assert.That(await _one.GetLeaseTimeToLiveAsync(lease.Id), Is.Null);
    }

    [Test]
    public async Task Watch_FromNowOn_HasTheVeryNextWrite()
    {
        await _one.PutAsync("k", "old");
        Task<List<WatchChange>> watching =
            _one.WatchAsync("k", options: new() { ReturnPrevious = true }).CollectAsync();
        await _one.PutAsync("k", "new");
        await _other.DeleteAsync("k");
        await _other.PutAsync("k", "last");

        Assert.That(
            (await watching).Select(static each => $"{each.Previous?.Value}>{each.KeyValue.Value} {each.IsDelete}"),
            Is.EqualTo(["old>new False", "new> True"]));
    }

    /// <summary>A server sends these in fragments.</summary>
    [Test]
    public async Task Watch_OfLargeChanges_KeepsEachRevisionWhole()
    {
        Revision first = _one.Revision.Next();
        for (int count = 0; count < 6; count++)
        {
            await _one.PutAsync($"{count}", new byte[800_000]);
        }

        await _one.DeleteAsync(KeyRange.All);
        WatchBatch batch = await _other.WatchAsync(KeyRange.All, first, new() { ReturnPrevious = true })
            .FirstAsync(static batch => batch.Changes[^1].IsDelete);

        Assert.That(batch.Changes.Count(static change => change.IsDelete), Is.EqualTo(6));
    }

    private T Own<T>(T opened)
        where T : IAsyncDisposable
    {
        _opened.Push(opened);
        return opened;
    }

    /// <summary>etcd's proxy does not split a watch's responses.</summary>
    private RemoteStore Connect(Uri server) =>
        Own(new RemoteStore(new() { Endpoints = [server], ResponseBytesMax = (kind == "etcd proxy" ? 16 : 4) << 20 }));
}
