using System.Text.Json.Nodes;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>A revision that is too large for a watch's queue reaches its client, and so does the next one.</summary>
internal sealed class LargeRevisionSenderTests
{
    private const int Keys = 12;
    private const int ValueBytes = 500_000;
    private const long Deletion = Keys + 2;

    private static readonly ByteString Start = ByteString.CopyFromUtf8("k");
    private static readonly ByteString End = ByteString.CopyFromUtf8("l");

    [TestCase(false, ExpectedResult = 1)]
    [TestCase(true, ExpectedResult = Keys)]
    public async Task<int> Watch_GetsItInSoManyMessages(bool takesFragments)
    {
        await using TestNode node = await StartAsync();
        await using ByteStream stream = node.Channel.OpenStream("/etcdserverpb.Watch/Watch", EtcdCallOptions.None);
        var create = new WatchCreateRequest { Key = Start, RangeEnd = End, StartRevision = Deletion, PrevKv = true };
        create.Fragment = takesFragments;
        new WatchRequest { CreateRequest = create }.WriteTo(stream.Begin());
        await stream.SendAsync();
        Assert.That((await NextAsync()).Created);

        List<WatchResponse> messages = [];
        while (messages is [] or [.., { Fragment: true }])
        {
            messages.Add(await NextAsync());
        }

        Assert.That(
            messages.SelectMany(static each => each.Events).Select(static each => each.PrevKv.Value.Length),
            Is.EqualTo(Enumerable.Repeat(ValueBytes, Keys)));
        Assert.That((await NextAsync()).Events.Single().Kv.ModRevision, Is.EqualTo(Deletion + 1));
        return messages.Count;

        async Task<WatchResponse> NextAsync() => WatchResponse.Parser.ParseFrom((await stream.ReadAsync())!.Value.Span);
    }

    [Test]
    public async Task JsonWatch_GetsItInOneLine()
    {
        await using TestNode node = await StartAsync();
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Uri, "/v3/watch"));
        request.Content = new StringContent(
            $$"""{"create_request":{"key":"aw==","range_end":"bA==","start_revision":{{Deletion}},"prev_kv":true} }""");
        using var response = await node.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
        foreach (int? events in new int?[] { null, Keys, 1 })
        {
            JsonNode line = JsonNode.Parse((await lines.ReadLineAsync())!)!;
            Assert.That(line["result"]!["events"]?.AsArray().Count, Is.EqualTo(events));
        }
    }

    private static async Task<TestNode> StartAsync()
    {
        TestNode node = await TestNode.StartAsync(new Store.StoreOptions { WatchRevisionBytesMax = 1 << 20 });
        for (int key = 0; key < Keys; key++)
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8($"k{key}") };
            put.Value = ByteString.CopyFrom(new byte[ValueBytes]);
            await node.CallAsync("/etcdserverpb.KV/Put", put, PutResponse.Parser);
        }

        var deletion = new DeleteRangeRequest { Key = Start, RangeEnd = End };
        await node.CallAsync("/etcdserverpb.KV/DeleteRange", deletion, DeleteRangeResponse.Parser);
        await node.CallAsync("/etcdserverpb.KV/Put", new PutRequest { Key = Start }, PutResponse.Parser);
        return node;
    }
}
