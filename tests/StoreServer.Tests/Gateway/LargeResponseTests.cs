using System.Buffers;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.EtcdServer.Json;

namespace Keelson.StoreServer.Tests.Gateway;

public sealed class LargeResponseTests
{
    private const string Txn = "/etcdserverpb.KV/Txn";
    private const int Keys = 300;
    private const int ValueBytes = 60_000;

    [Test]
    public async Task Range_InATransaction_IsHeldAsProtobuf_UntilItsClientHasReadIt()
    {
        await using TestNode node = await TestNode.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(async key => await node.CallAsync(
            "/etcdserverpb.KV/Put",
            new PutRequest
            {
                Key = ByteString.CopyFromUtf8($"a{key}"),
                Value = ByteString.CopyFrom(new byte[ValueBytes]),
            },
            PutResponse.Parser)));
        var range = new RangeRequest { Key = ByteString.CopyFromUtf8("a"), RangeEnd = ByteString.CopyFromUtf8("b") };
        TxnResponse expected = await node.CallAsync(
            Txn, new TxnRequest { Success = { new RequestOp { RequestRange = range } } }, TxnResponse.Parser);
        long Unsent() => node.Node.UnsentAnswers.Capacity - node.Node.UnsentAnswers.Free;

        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Uri, "/v3/kv/txn"));
        request.Content = new StringContent("""{"success":[{"request_range":{"key":"YQ==","range_end":"Yg=="}}]}""");
        using HttpResponseMessage response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        Assert.That(Unsent, Is.EqualTo(Keys * ValueBytes).Within(8).Percent.After(30_000, 20));
        Assert.That(await response.Content.ReadAsStringAsync(), Is.EqualTo(ToJson(expected)));
        Assert.That(Unsent, Is.LessThan(2 << 20).After(30_000, 20));
    }

    private static string ToJson(TxnResponse response)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            MessageToJson.Write(response.ToByteArray(), ApiSchema.Etcd.Of(Txn).Response, json);
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }
}
