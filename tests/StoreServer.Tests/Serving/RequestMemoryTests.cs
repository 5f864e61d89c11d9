using System.Net;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Rpc.Reservations;

namespace Keelson.StoreServer.Tests.Serving;

/// <summary>Goal: each way into the store reserves memory for a large request, and gives it back.</summary>
[NonParallelizable]
internal sealed class RequestMemoryTests
{
    private static readonly string Value = new('A', 600_000);

    [Test]
    public async Task LargeWrites_WhileTheMemoryIsTaken_AreRefused_AndSmallOnesAreNot()
    {
        await using TestNode node = await TestNode.StartAsync("--enable-v2");
        var others = new RequestShare(RequestMemory.OfThisProcess, static () => { });
        await TestWait.UntilAsync(() => others.TryReserve(long.MaxValue / 2) && others.TryKeep(), "free memory");
        try
        {
            Assert.That(await PutAsync(node, Value), Is.EqualTo(EtcdErrors.TooManyRequests));
            Assert.That(
                (await PutByHttpAsync(node, Value)).Select(static code => (int)code), Is.EqualTo([429, 500, 429, 500]));
            Assert.That(await PutAsync(node, Value[..10_000]), Is.EqualTo(RpcStatus.OK));
            Assert.That(await PutByHttpAsync(node, Value[..10_000]), Is.All.LessThan(HttpStatusCode.Ambiguous));
        }
        finally
        {
            others.End();
        }

        Assert.That(await PutAsync(node, Value), Is.EqualTo(RpcStatus.OK));
        Assert.That(await PutByHttpAsync(node, Value), Is.All.LessThan(HttpStatusCode.Ambiguous));
        await TestWait.UntilAsync(() => RequestMemory.OfThisProcess.UsedBytes == 0, "all memory to be released");
    }

    [Test]
    public async Task ParallelWrites_ThatHaveTheirMemory_AreNotRefusedByTheQueue()
    {
        await using TestNode node = await TestNode.StartAsync(new Store.StoreOptions { WaitingBytesMax = 2 << 20 });
        RpcStatus[] statuses = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => PutAsync(node, Value)));
        Assert.That(statuses, Is.All.EqualTo(RpcStatus.OK));
    }

    /// <summary>Each request fits into one frame, and together they exceed the connection's window.</summary>
    [TestCase(1, 16_000)]
    [TestCase(16_000, 1)]
    public async Task WaitingCandidates_DoNotStallTheirConnection_AndKeepNoValues(int nameBytes, int valueBytes)
    {
        const int Count = 300;
        await using TestNode node = await TestNode.StartAsync();
        var request = new CampaignRequest
        {
            Name = ByteString.CopyFromUtf8(Value[..nameBytes]),
            Value = ByteString.CopyFromUtf8(Value[..valueBytes]),
        };
        Task calls = Task.WhenAll(Enumerable.Range(0, Count).Select(_ =>
            node.SendBytesAsync("/v3electionpb.Election/Campaign", request.ToByteArray())));

        await TestWait.UntilAsync(() => node.Node.Engine.State.Revision.Value > Count, "all candidates to be queued");
        Assert.That(await PutAsync(node, Value), Is.EqualTo(RpcStatus.OK));
        if (valueBytes > nameBytes)
        {
            await TestWait.UntilAsync(() => RequestMemory.OfThisProcess.UsedBytes == 0, "the values to be released");
        }

        Assert.That(calls.IsCompleted, Is.False);
        node.Channel.Dispose();
        await Task.WhenAny(calls);
    }

    [Test]
    public async Task V2Write_WhoseBodyCannotBeRead_IsNotAnsweredAsASuccess()
    {
        await using TestNode node = await TestNode.StartAsync("--enable-v2");
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, node.Uri.Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            "PUT /v2/keys/a HTTP/1.1\r\nHost: a\r\nContent-Type: application/x-www-form-urlencoded\r\n"
            + "Transfer-Encoding: chunked\r\n\r\nno chunk\r\n"));
        using var reader = new StreamReader(client.GetStream());
        Assert.That(await reader.ReadLineAsync(), Does.StartWith("HTTP/1.1 400"));
    }

    private static Task<RpcStatus> PutAsync(TestNode node, string value) => node.SendBytesAsync(
        "/etcdserverpb.KV/Put",
        new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8(value) }.ToByteArray());

    /// <summary>The statuses of the JSON gateway and the v2 API, over both versions of HTTP.</summary>
    private static async Task<List<HttpStatusCode>> PutByHttpAsync(TestNode node, string value)
    {
        List<HttpStatusCode> codes = [];
        foreach (Version version in (Version[])[HttpVersion.Version11, HttpVersion.Version20])
        {
            await SendAsync(version, "/v3/kv/put", $$"""{"key":"aw==","value":"{{value}}"}""", "application/json");
            await SendAsync(version, "/v2/keys/queue", $"value={value}", "application/x-www-form-urlencoded");
        }

        return codes;

        async Task SendAsync(Version version, string path, string body, string type)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Uri, path))
            {
                Version = version,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new StringContent(body, null, type),
            };
            using HttpResponseMessage response = await node.Http.SendAsync(request);
            codes.Add(response.StatusCode);
        }
    }
}
