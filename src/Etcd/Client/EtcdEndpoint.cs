using System.Net.Security;
using Grpc.Core;
using Grpc.Net.Client;
using Keelson.Base.Net;
using Keelson.Rpc.Certificates;

namespace Keelson.Etcd.Client;

/// <summary>A server and the connection to it, which is opened and reopened when a call needs it.</summary>
internal sealed class EtcdEndpoint : IDisposable
{
    /// <summary>The largest response that <see cref="PageInvoker"/> accepts.</summary>
    public const int PageBytesMax = 16 << 20;

    private readonly ReachabilityHandler _reachability;
    private readonly HttpMessageHandler _handler;
    private readonly GrpcChannel _channel;
    private readonly GrpcChannel _pageChannel;

    public EtcdEndpoint(Uri address, EtcdChannelOptions options)
    {
        _reachability = new ReachabilityHandler(CreateTransport(address, options), options);
        _handler = options.Intercept(_reachability);
        // Like etcd's client, this one does not limit the size of messages.
        _channel = CreateChannel(address, receivedBytesMax: null);
        _pageChannel = CreateChannel(address, PageBytesMax);
        Invoker = _channel.CreateCallInvoker();
        PageInvoker = _pageChannel.CreateCallInvoker();
    }

    public CallInvoker Invoker { get; }

    /// <summary>Uses the same connection, but refuses a large response before receiving it.</summary>
    public CallInvoker PageInvoker { get; }

    public bool IsSkipped => _reachability.IsSkipped;

    /// <summary>False if a connection has only just failed: its error then stands for this attempt too.</summary>
    public bool TryBeginRetry(out RpcStatus error)
    {
        ConnectionFailure? failure = _reachability.Failure;
        error = failure?.Status ?? RpcStatus.OK;
        return failure?.TryBeginRetry() ?? true;
    }

    public void Dispose()
    {
        _channel.Dispose();
        _pageChannel.Dispose();
        _handler.Dispose();
    }

    private GrpcChannel CreateChannel(Uri address, int? receivedBytesMax) => GrpcChannel.ForAddress(
        StoreDialer.ToHttp(address),
        new GrpcChannelOptions { HttpHandler = _handler, MaxReceiveMessageSize = receivedBytesMax });

    private static SocketsHttpHandler CreateTransport(Uri address, EtcdChannelOptions options)
    {
        var failure = new RecentDialFailure();
        var dialer = new StoreDialer(address);
        async ValueTask<Stream> ConnectAsync(CancellationToken cancellation)
        {
            Stream stream = await dialer.OpenAsync(cancellation);
            return options.TlsPerConnection is { } tls && StoreDialer.IsTls(address)
                ? await SecureAsync(stream, tls(), StoreDialer.ToHttp(address).IdnHost, cancellation)
                : stream;
        }

        // With a custom callback, the gRPC library lets this handler connect, and each call reports whether it
        // reached the server. Otherwise the library connects in advance, and fails calls until it tries again.
        return new SocketsHttpHandler
        {
            SslOptions = options.Tls ?? ClientTls.CreateDefault(),
            AllowAutoRedirect = false,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = options.ConnectTimeout,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            KeepAlivePingDelay = options.KeepAliveInterval,
            KeepAlivePingTimeout = options.KeepAliveTimeout,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            InitialHttp2StreamWindowSize = options.StreamWindowBytes,
        }.DialWith((_, cancellation) => failure.DialAsync(() => ConnectAsync(cancellation)));
    }

    /// <summary>The handler uses a TLS stream as it is, and encrypts other streams itself.</summary>
    private static async ValueTask<Stream> SecureAsync(
        Stream stream, SslClientAuthenticationOptions tls, string host, CancellationToken cancellationToken)
    {
        tls.TargetHost = host;
        tls.ApplicationProtocols = [SslApplicationProtocol.Http2];
        var secured = new SslStream(stream);
        try
        {
            await secured.AuthenticateAsClientAsync(tls, cancellationToken);
            return secured;
        }
        catch
        {
            await secured.DisposeAsync();
            throw;
        }
    }
}
