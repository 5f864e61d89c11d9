using Google.Protobuf;
using Grpc.Core;
using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Proxies;

/// <summary>The members behind a proxy. Messages are bytes, so that fields which it does not know pass too.</summary>
internal sealed class Upstream(EtcdChannelOptions options) : IDisposable
{
    /// <summary>For the proxy's own calls.</summary>
    public static readonly EtcdCallOptions Own = new() { Timeout = TimeSpan.FromSeconds(5) };

    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    /// <summary>The metadata that is forwarded: the caller's identity, and what it requires of the member.</summary>
    private static readonly string[] PassedMetadata = ["token", "authorization", "hasleader", "client-api-version"];

    private volatile EtcdChannel _channel = new(options);
    private EtcdChannel? _former;

    public IReadOnlyList<Uri> Endpoints { get; private set; } = options.Endpoints;

    /// <summary>For the proxy's own keys and leases.</summary>
    public EtcdClient Client => new(_channel, Own);

    /// <summary>The caller's metadata and what is left of its time.</summary>
    public static EtcdCallOptions OptionsOf(RpcCall call) => new()
    {
        Timeout = call.TimeLeft,
        Metadata =
        [
            .. PassedMetadata.Where(key => call.GetMetadata(key) is not null)
                .Select(key => KeyValuePair.Create(key, call.GetMetadata(key)!)),
        ],
    };

    public ValueTask<RpcResult<byte[]>> CallAsync(
        string path, byte[] request, EtcdCallOptions call, CancellationToken cancellationToken) =>
        _channel.CallAsync(MethodOf(path, MethodType.Unary), request, call, cancellationToken);

    public async ValueTask<RpcResult<T>> AskAsync<T>(
        string path, IMessage request, MessageParser<T> parser, CancellationToken cancellationToken)
        where T : class, IMessage<T>
    {
        RpcResult<byte[]> response = await CallAsync(path, request.ToByteArray(), Own, cancellationToken);
        return response.IsOK ? parser.ParseFrom(response.Value) : response.Status;
    }

    public AsyncDuplexStreamingCall<byte[], byte[]> Open(
        string path, EtcdCallOptions call, CancellationToken cancellationToken) => _channel.AsyncDuplexStreamingCall(
            MethodOf(path, MethodType.DuplexStreaming), null, call.ToCallOptions(cancellationToken));

    /// <summary>The final status of a stream. Clients reopen one only after Unavailable.</summary>
    public static RpcStatus EndOf(RpcException exception) => CallStatus.Of(exception) switch
    {
        { Code: Rpc.StatusCode.Canceled } status => status with { Code = Rpc.StatusCode.Unavailable },
        var status => status,
    };

    /// <summary>Uses the addresses that the members name, until it is stopped.</summary>
    public async Task FollowMembersAsync(TimeSpan interval, ILogger logger, CancellationToken stopping)
    {
        while (interval > TimeSpan.Zero)
        {
            await Task.Delay(StoreServer.Serving.TimerPeriod.Of(interval), stopping);
            RpcResult<MemberListResponse> list = await AskAsync(
                ProxyMembers.ListPath, new MemberListRequest(), MemberListResponse.Parser, stopping);
            Uri[] urls =
            [
                .. (list.Value?.Members ?? []).Where(static member => !member.IsLearner)
                    .SelectMany(static member => member.ClientURLs)
                    .Select(IPText.Expand)
                    .Select(static url => Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) ? uri : null)
                    .OfType<Uri>(),
            ];
            if (urls.Length > 0 && !Endpoints.ToHashSet().SetEquals(urls))
            {
                // Calls in flight keep their connections until the next change.
                _former?.Dispose();
                (_former, _channel, Endpoints) = (_channel, new EtcdChannel(options with { Endpoints = urls }), urls);
                logger.Synchronized(urls.Select(static url => url.Authority));
            }
        }
    }

    public void Dispose()
    {
        _former?.Dispose();
        _channel.Dispose();
    }

    private static Method<byte[], byte[]> MethodOf(string path, MethodType type)
    {
        int slash = path.LastIndexOf('/');
        return new Method<byte[], byte[]>(type, path[1..slash], path[(slash + 1)..], Bytes, Bytes);
    }
}
