using System.Buffers;
using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Rpc.Framing;
using Keelson.Rpc.Server;
using Keelson.StoreServer.Serving;
using Keelson.Wire;
using static Keelson.Etcd.RangeRequest.Types;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>A response that is sent from its outline has the bytes of one that is built in memory.</summary>
internal sealed class OutlinedResponseTests
{
    private const int Keys = 1_200;

    private static readonly RangeRequest All = new() { Key = Text("k"), RangeEnd = Text("l") };

    [Test]
    public async Task Responses_OfEveryKind_AreTheSame()
    {
        await using TestNode plain = await StartAsync(outlinedBytesMin: long.MaxValue, valueBytes: 4_000);
        await using TestNode outlining = await StartAsync(outlinedBytesMin: 0, valueBytes: 4_000);
        Assert.That(await ReadJsonAsync(outlining), Is.EqualTo(await ReadJsonAsync(plain)).And.Contain("\"1200\""));
        foreach ((string method, IMessage request) in Requests())
        {
            byte[] expected = await CallAsync(plain, method, request);
            byte[] found = await CallAsync(outlining, method, request);
            Assert.That(found.AsSpan().SequenceEqual(expected), $"{request}");
        }
    }

    [Test]
    public async Task Range_CompactedWhileItsClientPauses_ArrivesWhole_OrGivesWay([Values] bool isWaitedFor)
    {
        int quota = isWaitedFor ? (Keys * 20_000) + (48 << 20) : 0;
        await using TestNode node = await StartAsync(outlinedBytesMin: 0, valueBytes: 20_000, quota);
        byte[] expected = await CallAsync(node, "Range", All);
        byte[] request = All.ToByteArray();
        using var message = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Uri, "/etcdserverpb.KV/Range"))
        {
            Version = new Version(2, 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent([0, 0, 0, 0, (byte)request.Length, .. request]),
        };
        message.Content.Headers.ContentType = new("application/grpc");
        using HttpResponseMessage paused = await node.Http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);

        var deleted = DeleteRangeResponse.Parser.ParseFrom(
            await CallAsync(node, "DeleteRange", new DeleteRangeRequest { Key = All.Key, RangeEnd = All.RangeEnd }));
        if (isWaitedFor)
        {
            // The compaction ends only once the response has given way, which a small quota hastens.
            await CallAsync(
                node, "Compact", new CompactionRequest { Revision = deleted.Header.Revision, Physical = true });
            await Assert.ThatAsync(() => paused.Content.ReadAsByteArrayAsync(), Throws.Exception);
            return;
        }

        await CallAsync(node, "Compact", new CompactionRequest { Revision = deleted.Header.Revision });
        AdmissionGate memory = node.Node.UnsentAnswers;
        Assert.That(memory.Capacity - memory.Free, Is.LessThan(expected.Length / 3));
        Assert.That((await paused.Content.ReadAsByteArrayAsync()).AsSpan(5).SequenceEqual(expected));
    }

    [Test]
    public async Task Response_AboveTheBudget_IsAdmittedBesideASlowClient_IfItIsStreamed()
    {
        var gates = new ReadGates(new AdmissionGate(capacity: 64 << 20, waitingMax: 0));
        var size = new Store.Mvcc.ResponseSize(90 << 20, IsExact: true);
        gates.Responses.Take(2 << 20);
        Assert.That(await gates.EnterWideAsync(size, new ProtoBuffer(), default), Is.Null);
        Assert.That(await gates.EnterWideAsync(size, new FrameWriter(), default), Is.Not.Null);
        Assert.That(await gates.EnterWideAsync(size, new FrameWriter(), default), Is.Null, "one outline at a time");
    }

    [TestCase(100 << 20, ExpectedResult = true)]
    [TestCase(128 << 20, ExpectedResult = false)]
    public bool WholeMessage_MayTakeHalfTheMemory(int bytes) =>
        new LongMessage(new ProtoBuffer(), new ReadGates(AnswerMemory.Within(256 << 20))).TryBegin([1], bytes);

    private static IEnumerable<(string Method, IMessage Request)> Requests()
    {
        RangeRequest[] ranges =
        [
            All,
            new(All) { Limit = 1_100 },
            new(All) { Revision = 9 },
            new(All) { KeysOnly = true },
            new(All) { MinModRevision = 5 },
            new(All) { SortOrder = SortOrder.Descend, KeysOnly = true },
            new(All) { SortOrder = SortOrder.Descend, SortTarget = SortTarget.Mod, Limit = 70 },
            new(All) { SortOrder = SortOrder.Ascend, SortTarget = SortTarget.Value },
            new() { Key = Text("k0007") },
            new() { Key = Text("x"), RangeEnd = Text("y") },
        ];
        foreach (RangeRequest range in ranges)
        {
            yield return ("Range", range);
        }

        RequestOp[] reads = [.. ranges.Select(static range => new RequestOp { RequestRange = range })];
        yield return ("Txn", new TxnRequest { Success = { reads } });
        var put = new RequestOp { RequestPut = new() { Key = Text("k0007"), Value = Text("new"), PrevKv = true } };
        var few = new DeleteRangeRequest { Key = Text("k001"), RangeEnd = Text("k002"), PrevKv = true };
        var inner = new TxnRequest { Success = { reads[0], new RequestOp { RequestDeleteRange = few }, reads[5] } };
        yield return ("Txn", new TxnRequest { Success = { put, new RequestOp { RequestTxn = inner }, reads } });
        yield return ("DeleteRange", new DeleteRangeRequest { Key = All.Key, RangeEnd = All.RangeEnd, PrevKv = true });
    }

    private static async Task<TestNode> StartAsync(long outlinedBytesMin, int valueBytes, int quota = 0)
    {
        TestNode node = await TestNode.StartAsync($"--quota-backend-bytes={quota}");
        var random = new Random(1);
        foreach (int[] some in Enumerable.Range(0, Keys).OrderBy(_ => random.Next()).Chunk(50))
        {
            await CallAsync(node, "Txn", new TxnRequest { Success = { some.Select(Put) } });
        }

        node.Node.Gates.OutlinedBytesMin = outlinedBytesMin;
        return node;

        RequestOp Put(int key)
        {
            byte[] value = new byte[random.Next(2 * valueBytes)];
            random.NextBytes(value);
            return new() { RequestPut = new() { Key = Text($"k{key:d4}"), Value = ByteString.CopyFrom(value) } };
        }
    }

    private static async Task<string> ReadJsonAsync(TestNode node)
    {
        using var request = new StringContent("""{"key":"aw==","range_end":"bA=="}""");
        using HttpResponseMessage response = await node.Http.PostAsync(new Uri(node.Uri, "/v3/kv/range"), request);
        return await response.Content.ReadAsStringAsync();
    }

    private static async Task<byte[]> CallAsync(TestNode node, string method, IMessage request)
    {
        await using ByteStream stream = node.Channel.OpenStream($"/etcdserverpb.KV/{method}", EtcdCallOptions.None);
        stream.Begin().Write(request.ToByteArray());
        await stream.SendAsync();
        await stream.CompleteSendingAsync();
        byte[]? response = (await stream.ReadAsync())?.ToArray();
        await stream.ReadAsync();
        Assert.That(stream.Status, Is.EqualTo(RpcStatus.OK), method);
        return response!;
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
