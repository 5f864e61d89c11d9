using Keelson.Base.Codec;
using Keelson.Store.Host.Local;
using Keelson.Store.Requests;
using Keelson.Store.Watch;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: whatever a client of local access does, the program's costs are bounded, and it goes on.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LocalAccessTests : IDisposable
{
    private static readonly StoreOptions Readable = new() { LocalAccess = LocalAccessMode.Read };

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
    private readonly CancellationTokenSource _patience = new(TestWait.Limit);
    private readonly ProtoBuffer _received = new();

    private string Folder => Path.Combine(_directory, LocalFolder.Name);

    public void Dispose()
    {
        _patience.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Store_WithoutTheOption_DoesNotListen()
    {
        await using var store = KeyValueStore.Open(_directory);
        Assert.That(Folder, Does.Not.Exist);
    }

    [Test]
    public void Store_InMemory_RefusesTheOption() => Assert.That(
        () => KeyValueStore.OpenInMemory(Readable), Throws.ArgumentException.With.Message.Contains("LocalAccess"));

    [Test]
    public async Task Store_ThatCannotListen_IsNotLeftOpen_AndDeletesNothing()
    {
        string foreign = Path.Combine(Directory.CreateDirectory(Folder).FullName, "notes");
        await File.WriteAllTextAsync(foreign, "somebody's");
        Assert.That(
            () => KeyValueStore.Open(_directory, Readable),
            Throws.TypeOf<IOException>().With.Message.Contains("for LocalAccess"));
        Assert.That(foreign, Does.Exist);
        await using var store = KeyValueStore.Open(_directory);
    }

    [Test]
    public async Task Connections_AboveTheLimit_AreRefused_UntilAnIdleWatchLeaves()
    {
        await using var store = KeyValueStore.Open(_directory, Readable);
        List<LocalChannel> open = [];
        while (open.Count < LocalListener.ConnectionsMax)
        {
            open.Add(await GreetAsync());
            await SendWatchAsync(open[^1]);
        }

        using (LocalChannel refused = await ConnectAsync())
        {
            Assert.That(await ReadErrorAsync(refused), Is.EqualTo(StoreError.TooManyRequests));
        }

        open[0].Dispose();
        LocalMessage first;
        do
        {
            using LocalChannel next = await ConnectAsync();
            first = await ReadAsync(next);
        }
        while (first != LocalMessage.Hello);

        await store.DisposeAsync();
        Assert.That(await ReadAsync(open[1]), Is.AnyOf(LocalMessage.None, LocalMessage.Refusal));
        open.ForEach(static channel => channel.Dispose());
    }

    [Test]
    public async Task Readers_ThatStall_HoldUpNoWriteNorCompactionNorClose()
    {
        await using var store = KeyValueStore.Open(_directory, Readable);
        await store.PutAsync("large", new byte[4 << 20]);
        using LocalChannel reading = await GreetAsync();
        using LocalChannel watching = await GreetAsync();
        await SendRangeAsync(reading, []);
        await SendWatchAsync(watching);

        for (int round = 0; round < 20; round++)
        {
            await store.PutAsync("large", new byte[1 << 20], cancellationToken: _patience.Token);
        }

        await store.CompactAsync(store.Revision, physical: true, _patience.Token);

        // The watch has fallen behind, and did not keep all those changes in memory.
        Assert.That(await ReadErrorAsync(watching), Is.EqualTo(StoreError.Compacted));
        await store.DisposeAsync().AsTask().WaitAsync(_patience.Token);
    }

    [Test]
    public async Task Range_IsCutIntoPages_AndHasAllOfEtcdsOptions()
    {
        await using var store = KeyValueStore.Open(_directory, Readable);
        foreach (string key in new[] { "a", "b", "c" })
        {
            await store.PutAsync(key, new byte[600_000]);
        }

        using LocalChannel channel = await GreetAsync();
        Assert.That(await ReadKeysAsync([]), Is.EqualTo("a b, more"));
        // These are the limit 1 and the sort order DESCEND.
        Assert.That(await ReadKeysAsync([3 << 3, 1, 5 << 3, 2]), Is.EqualTo("c, more"));

        async Task<string> ReadKeysAsync(byte[] options)
        {
            await SendRangeAsync(channel, options);
            await ReadAsync(channel);
            RangeResult page = ResponseDecoder.Range(_received.Written, current: default);
            return string.Join(' ', page.KeyValues.Select(static each => each.Key)) + (page.More ? ", more" : "");
        }
    }

    [TestCase(LocalMessage.Txn, 0, StoreError.PermissionDenied)]
    [TestCase(LocalMessage.LeaseGrant, 0, StoreError.PermissionDenied)]
    [TestCase(LocalMessage.Range, 3, StoreError.Malformed)]
    [TestCase(LocalMessage.Range, 4 << 20, StoreError.RequestTooLarge)]
    [TestCase((LocalMessage)99, 0, StoreError.Malformed)]
    public async Task Request_ThatIsNoRead_IsRefused_AndTheNextIsServed(LocalMessage kind, int bytes, StoreError error)
    {
        await using var store = KeyValueStore.Open(_directory, Readable);
        using LocalChannel channel = await GreetAsync();
        await channel.WriteAsync(kind, new byte[bytes], _patience.Token);
        Assert.That(await ReadErrorAsync(channel), Is.EqualTo(error));
        await SendRangeAsync(channel, []);
        Assert.That(await ReadAsync(channel), Is.EqualTo(LocalMessage.Response));
    }

    [Test]
    public async Task Watch_OfARevisionTooLargeToQueue_SendsItInParts()
    {
        await using var store = KeyValueStore.Open(_directory, Readable with { WatchRevisionBytesMax = 1 << 20 });
        await store.TransactAsync(new Transaction
        {
            Then = [.. Enumerable.Range(0, 60).Select(static key => Operation.Put($"{key}", new byte[100_000]))],
        });
        using LocalChannel channel = await GreetAsync();
        await SendWatchAsync(channel);

        List<int> parts = [];
        do
        {
            Assert.That(await ReadAsync(channel), Is.EqualTo(LocalMessage.Response));
            var events = new WatchItem.Events(0, 0, 0) { Encoded = _received.WrittenMemory };
            parts.Add(WatchBatch.Decode(events).Changes.Count);
        }
        while (LocalChannel.RevisionOf(_received.Written) < store.Revision);

        Assert.That((parts.Sum(), parts.Max()), Is.EqualTo((60, 3)));
    }

    private async Task<LocalChannel> ConnectAsync() =>
        new((await new LocalFolder(_directory).ConnectAsync(_patience.Token))!);

    private async Task<LocalChannel> GreetAsync()
    {
        LocalChannel channel = await ConnectAsync();
        Assert.That(await ReadAsync(channel), Is.EqualTo(LocalMessage.Hello));
        return channel;
    }

    private ValueTask<LocalMessage> ReadAsync(LocalChannel channel)
    {
        _received.Clear();
        return channel.ReadAsync(_received, _patience.Token);
    }

    /// <summary>Skips responses.</summary>
    private async Task<StoreError> ReadErrorAsync(LocalChannel channel)
    {
        LocalMessage kind;
        do
        {
            kind = await ReadAsync(channel);
        }
        while (kind == LocalMessage.Response);

        Assert.That(kind, Is.EqualTo(LocalMessage.Refusal));
        return LocalChannel.ReadRefusal(_received.Written).Error;
    }

    private ValueTask SendRangeAsync(LocalChannel channel, byte[] options)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Range(request, KeyRange.All);
        return channel.WriteAsync(LocalMessage.Range, (byte[])[.. request.Written, .. options], _patience.Token);
    }

    /// <summary>Watches all keys from the revision of the first write.</summary>
    private ValueTask SendWatchAsync(LocalChannel channel)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Keys(request, KeyRange.All.Start.Span, KeyRange.All.End.Span);
        request.Int64(3, 2);
        return channel.WriteAsync(LocalMessage.Watch, request.WrittenMemory, _patience.Token);
    }
}
