using System.Buffers.Binary;
using System.Net;
using Keelson.Simulation.Model;

namespace Keelson.Compatibility.Grpc;

/// <summary>
/// Sends operations to an etcd server over gRPC and HTTP/2 without TLS. Messages are plain bytes, so only the codec
/// under test is involved.
/// </summary>
internal sealed class EtcdConnection : IDisposable
{
    private const int FrameHeaderBytes = 5;
    // Of HashKVResponse.
    private const int HashField = 2;

    private readonly HttpClient _client;

    public EtcdConnection(string endpoint)
    {
        _client = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = new Uri($"http://{endpoint}"),
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = TimeSpan.FromSeconds(20),
        };
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Returns the response in the model's form.</summary>
    public async Task<OperationResult> SendAsync(Operation operation)
    {
        using HttpRequestMessage request = Request(MethodOf(operation), RequestEncoder.Encode(operation));
        using HttpResponseMessage response = await RespondAsync(operation, request);
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        string status = Header(response, "grpc-status");
        if (status == "0")
        {
            return ResponseDecoder.Decode(operation, Unframe(body));
        }

        string text = Uri.UnescapeDataString(Header(response, "grpc-message"));
        return EtcdErrorText.TryParse(text, out EtcdError error)
            ? OperationResult.Failed(error)
            : throw new InvalidDataException($"grpc-status {status}, \"{text}\" to {operation}");
    }

    /// <summary>Sends one message and returns the result; of a streaming call the first response.</summary>
    public async Task<WireResponse> CallAsync(string method, byte[] message, bool wantsLeader = false)
    {
        using HttpRequestMessage request = Request(method, message);
        if (wantsLeader)
        {
            request.Headers.Add("hasleader", "true");
        }

        using HttpResponseMessage response = await _client.SendAsync(request);
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        string text = Uri.UnescapeDataString(Header(response, "grpc-message"));
        return new WireResponse(
            Header(response, "grpc-status"), text, body.Length == 0 ? [] : Unframe(body).ToArray());
    }

    /// <summary>The hash of all versions up to a revision.</summary>
    public async Task<uint> HashKVAsync(long revision)
    {
        WireResponse response = await CallAsync("Maintenance/HashKV", new MessageBytes().Int64(1, revision).ToArray());
        Assert.That(response.Status, Is.EqualTo("0"), response.Text);
        return (uint)response.Number(HashField);
    }

    /// <summary>Sends one request on a stream and returns its first responses.</summary>
    public Task<List<byte[]>> ReadStreamAsync(string method, byte[] message, int count) =>
        ReadStreamAsync(method, [message], count);

    /// <summary>Sends several requests on a stream and returns its first responses.</summary>
    public async Task<List<byte[]>> ReadStreamAsync(string method, IReadOnlyList<byte[]> sent, int count)
    {
        // HttpClient's own timeout only covers the headers.
        using var timeout = new CancellationTokenSource(_client.Timeout);
        using HttpRequestMessage request = Request(method, sent);
        using HttpResponseMessage response =
            await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout.Token);
        await using Stream body = await response.Content.ReadAsStreamAsync();
        var messages = new List<byte[]>();
        while (messages.Count < count)
        {
            var header = new byte[FrameHeaderBytes];
            await body.ReadExactlyAsync(header, timeout.Token);
            var reply = new byte[BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1))];
            await body.ReadExactlyAsync(reply, timeout.Token);
            messages.Add(reply);
        }

        return messages;
    }

    private async Task<HttpResponseMessage> RespondAsync(Operation operation, HttpRequestMessage request)
    {
        try
        {
            return await _client.SendAsync(request);
        }
        catch (HttpRequestException exception)
        {
            throw new InvalidDataException($"no answer to {operation}", exception);
        }
    }

    private static HttpRequestMessage Request(string method, params IReadOnlyList<byte[]> messages)
    {
        var content = new ByteArrayContent([.. messages.SelectMany(Frame)]);
        content.Headers.Add("content-type", "application/grpc");
        var request = new HttpRequestMessage(HttpMethod.Post, $"/etcdserverpb.{method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = content,
        };
        request.Headers.Add("te", "trailers");
        return request;
    }

    private static byte[] Frame(byte[] message)
    {
        byte[] frame = new byte[FrameHeaderBytes + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        message.CopyTo(frame.AsSpan(FrameHeaderBytes));
        return frame;
    }

    // A call that fails immediately has its status in the headers and no trailers.
    private static string Header(HttpResponseMessage response, string name) =>
        response.TrailingHeaders.TryGetValues(name, out IEnumerable<string>? trailers) ? trailers.First()
        : response.Headers.TryGetValues(name, out IEnumerable<string>? headers) ? headers.First()
        : "";

    private static ReadOnlySpan<byte> Unframe(byte[] body)
    {
        int length = BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(1));
        return body.AsSpan(FrameHeaderBytes, length);
    }

    private static string MethodOf(Operation operation) => operation switch
    {
        Operation.Put => "KV/Put",
        Operation.DeleteRange => "KV/DeleteRange",
        Operation.Range => "KV/Range",
        Operation.Txn => "KV/Txn",
        Operation.Compact => "KV/Compact",
        Operation.LeaseGrant => "Lease/LeaseGrant",
        Operation.LeaseRevoke => "Lease/LeaseRevoke",
        Operation.LeaseKeepAlive => "Lease/LeaseKeepAlive",
        Operation.LeaseTimeToLive => "Lease/LeaseTimeToLive",
        Operation.LeaseLeases => "Lease/LeaseLeases",
        Operation.Alarm => "Maintenance/Alarm",
        _ => throw new System.Diagnostics.UnreachableException($"{operation} is no call"),
    };
}
