using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Keelson.Etcd;
using Keelson.EtcdServer.Gateway;
using Keelson.EtcdServer.Json;
using Keelson.Rpc;

namespace Keelson.StoreServer.Tests.Gateway;

/// <summary>Bodies in pieces, with several objects, and with none.</summary>
public sealed class JsonRequestsTests
{
    private const int MessageBytesMax = 1000;

    private static readonly MessageSchema Put = ApiSchema.Etcd.Of("/etcdserverpb.KV/Put").Request;

    [Test]
    public async Task Read_ObjectsInPiecesOfAnySize_AreTheSameMessages([Values(1, 2, 7, 1000)] int pieceBytes)
    {
        const string Body =
            """ {"key":"e30=", "value":"XCI="} {"prev_kv":true,"x":{"y":["}\\\"",{}]}}{"lease":"-1"} """;
        (List<PutRequest> messages, RpcStatus fault) = await ReadAsync(Body, pieceBytes);
        Assert.That(fault, Is.EqualTo(RpcStatus.OK));
        Assert.That(messages.Select(static message => message.ToString()), Is.EqualTo(new[]
        {
            """{ "key": "e30=", "value": "XCI=" }""", """{ "prevKv": true }""", """{ "lease": "-1" }""",
        }));
    }

    [TestCase("", 0, StatusCode.OK)]
    [TestCase(" \r\n ", 0, StatusCode.OK)]
    [TestCase("{}", 1, StatusCode.OK)]
    [TestCase("{} x", 1, StatusCode.InvalidArgument)]
    [TestCase("{", 0, StatusCode.InvalidArgument)]
    [TestCase("12", 0, StatusCode.InvalidArgument)]
    [TestCase("]", 0, StatusCode.InvalidArgument)]
    [TestCase("""{"key":"\\ud800"}""", 0, StatusCode.InvalidArgument)]
    [TestCase("""{"lease":"9223372036854775808"}""", 0, StatusCode.InvalidArgument)]
    [TestCase("""{"lease":"1e400"}""", 0, StatusCode.InvalidArgument)]
    [TestCase("""{"key":"abcde"}""", 0, StatusCode.InvalidArgument)]
    public async Task Read_UnusualBody_EndsWithItsStatus(string body, int messages, StatusCode code)
    {
        (List<PutRequest> read, RpcStatus fault) = await ReadAsync(body, pieceBytes: 3);
        Assert.That((read.Count, fault.Code), Is.EqualTo((messages, code)));
    }

    [Test]
    public async Task Read_TooLarge_IsRefusedBeforeItsEnd([Values] bool isBase64)
    {
        // Above the limit once decoded, or much larger than any message can be as JSON.
        string body = isBase64
            ? $$"""{"key":"{{Convert.ToBase64String(new byte[MessageBytesMax])}}"}"""
            : $$"""{"unknown":"{{new string('x', 3 * MessageBytesMax)}}""";
        (List<PutRequest> read, RpcStatus fault) = await ReadAsync(body, pieceBytes: 100);
        Assert.That((read.Count, fault.Code), Is.EqualTo((0, StatusCode.ResourceExhausted)));
    }

    [Test]
    public async Task Read_TooLargeAndThereAtOnce_IsRefusedAsWell()
    {
        byte[] body = Encoding.UTF8.GetBytes($$"""{"unknown":"{{new string('x', 3 * MessageBytesMax)}}"}""");
        var requests = new JsonRequests(
            PipeReader.Create(new ReadOnlySequence<byte>(body)), Put, MessageBytesMax);
        Assert.That(await requests.ReadAsync(), Is.Null);
        Assert.That(requests.Error.Code, Is.EqualTo(StatusCode.ResourceExhausted));
    }

    [Test]
    public void Routes_AllMethods_HaveMessages() =>
        Assert.That(GatewayRoutes.All.Select(ApiSchema.Etcd.Of), Is.All.Not.Null);

    private static async Task<(List<PutRequest> Messages, RpcStatus Fault)> ReadAsync(string body, int pieceBytes)
    {
        var pipe = new Pipe();
        Task writing = WriteAsync(pipe.Writer, Encoding.UTF8.GetBytes(body), pieceBytes);
        var requests = new JsonRequests(pipe.Reader, Put, MessageBytesMax);
        var messages = new List<PutRequest>();
        while (await requests.ReadAsync() is { } message)
        {
            messages.Add(PutRequest.Parser.ParseFrom(message.Span));
        }

        await pipe.Reader.CompleteAsync();
        await writing;
        return (messages, requests.Error);
    }

    private static async Task WriteAsync(PipeWriter writer, byte[] body, int pieceBytes)
    {
        foreach (byte[] piece in body.Chunk(pieceBytes))
        {
            await writer.WriteAsync(piece);
            await Task.Yield();
        }

        await writer.CompleteAsync();
    }
}
