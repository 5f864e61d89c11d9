using System.Reflection;
using System.Text;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.Tests.Storage;

/// <summary>Goal: pages have each key once, and ask the store for no more work than they need.</summary>
public sealed class ObjectPagesTests
{
    private const string Prefix = "/pages/";

    /// <summary>The first namespace ends with the first page, and the last one with the collection.</summary>
    private static readonly string[] Keys =
    [
        .. new[] { ("a", 32), ("b", 700), ("b0", 1), ("c", 3), ("d", 2500) }.SelectMany(
            static space => Enumerable.Range(0, space.Item2).Select(index => $"{Prefix}{space.Item1}/{index:D4}")),
    ];

    private TestApiServer _server = null!;
    private RangeRecorder _recorder = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        foreach (string[] keys in Keys.Chunk(ObjectStorage.KeysPerTxnMax))
        {
            TxnOperation[] puts =
            [
                .. keys.Select(static key =>
                    new TxnOperation.Put(new PutCommand(Encoding.UTF8.GetBytes(key), new byte[4000]))),
            ];
            Assert.That((await _server.Store.TxnAsync(new TxnCommand { Success = puts }, default)).IsOK, Is.True);
        }
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Pages_WithALimit_ReadNoKeyBeyondIt()
    {
        ObjectPages pages = Open(Prefix, countsKeyByKey: false);
        pages.KeysNeeded = 500;
        Assert.That(await ReadAsync(pages, 500), Is.EqualTo(Keys[..500]));
        Assert.That(await ReadAsync(pages.Restart(), 500), Is.EqualTo(Keys[..500]));
        Assert.That(await ReadAsync(pages, 1), Does.Contain(Keys[500]), "a caller that left some out reads on");
    }

    [Test]
    public async Task Pages_FromAnyKey_HaveTheRestAndItsCount(
        [Values] bool countsKeyByKey, [Values(0, 1, 32, 700, 731, 733, 2000)] int start)
    {
        ObjectPages pages = Open(Prefix, countsKeyByKey);
        pages.StartAfter(start == 0 ? Prefix : Keys[start - 1]);
        int read = start;
        while (pages.HasMore)
        {
            using RangeReply page = (await pages.ReadNextAsync()).Value!;
            Assert.That(pages.Remaining, Is.EqualTo(Keys.Length - read));
            Assert.That(KeysOf(page), Is.EqualTo(Keys[read..(read + page.Values.Count)]));
            read += page.Values.Count;
            Assert.That(pages.HasMore, Is.EqualTo(read < Keys.Length));
        }
    }

    [Test]
    public async Task Pages_RestartedWithinANamespace_HaveAllKeys()
    {
        ObjectPages pages = Open(Prefix, countsKeyByKey: true);
        await ReadAsync(pages, 100);
        Assert.That(await ReadAsync(pages.Restart(), Keys.Length), Is.EqualTo(Keys));
    }

    [TestCase(Prefix, true, "/pages0 /pages/a0 /pages/b0 /pages/d0")]
    [TestCase(Prefix, false, "/pages0")]
    [TestCase(Prefix + "d/", true, "/pages/d0")]
    public async Task Pages_WithinALargeNamespace_EndThereOnlyForEtcd(string prefix, bool countsKeyByKey, string ends)
    {
        await ReadAsync(Open(prefix, countsKeyByKey), Keys.Length);
        Assert.That(string.Join(' ', _recorder.Ends.Distinct()), Is.EqualTo(ends));
    }

    private static string[] KeysOf(RangeReply page) =>
        [.. page.Values.Select(static stored => Encoding.UTF8.GetString(stored.Key.Span))];

    private static async Task<List<string>> ReadAsync(ObjectPages pages, int keysMin)
    {
        List<string> keys = [];
        while (pages.HasMore && keys.Count < keysMin)
        {
            using RangeReply page = (await pages.ReadNextAsync()).Value!;
            keys.AddRange(KeysOf(page));
        }

        return keys;
    }

    private ObjectPages Open(string prefix, bool countsKeyByKey)
    {
        IKeyValueStore store = DispatchProxy.Create<IKeyValueStore, RangeRecorder>();
        _recorder = (RangeRecorder)store;
        _recorder.Store = _server.Store;
        var storage = new ObjectStorage(store, TestObjects.Clock()) { CountsKeyByKey = countsKeyByKey };
        return new ObjectPages(storage, prefix) { Cancellation = CancellationToken.None };
    }

    /// <summary>Notes where each range ends.</summary>
    public class RangeRecorder : DispatchProxy
    {
        internal IKeyValueStore? Store { get; set; }

        internal List<string> Ends { get; } = [];

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (args is [RangeCommand range, ..])
            {
                Ends.Add(Encoding.UTF8.GetString(range.Keys.RangeEnd.Span));
            }

            return targetMethod!.Invoke(Store, args);
        }
    }
}
