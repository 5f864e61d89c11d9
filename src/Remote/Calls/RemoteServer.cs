using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using Keelson.Base.Codec;
using Keelson.Base.Net;
using Keelson.Base.Tasks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Remote.Calls;

/// <summary>One server: the connection to it, and the token that it has given to the user.</summary>
internal sealed class RemoteServer : IDisposable
{
    private const int TokenField = 2;

    private readonly RemoteStoreOptions _options;
    private readonly ILogger _logger;
    private readonly GrpcChannel _channel;
    private readonly SemaphoreSlim _greeting = new(1);
    private volatile Metadata? _headers;
    private volatile bool _hasFailed;
    private volatile bool _hasResponded;
    private volatile RpcException? _refusal;

    public RemoteServer(Uri address, RemoteStoreOptions options)
    {
        Address = address;
        _options = options;
        _logger = options.LoggerFactory?.CreateLogger("Keelson.Remote") ?? NullLogger.Instance;
        _channel = GrpcChannel.ForAddress(StoreDialer.ToHttp(address), new GrpcChannelOptions
        {
            HttpHandler = new ServerDialer(options).CreateHandler(address, SslApplicationProtocol.Http2),
            DisposeHttpClient = true,
            MaxReceiveMessageSize = options.ResponseBytesMax,
        });
        Invoker = _channel.CreateCallInvoker();
        Metrics = new SizeMetrics(address, options);
    }

    public Uri Address { get; }

    public CallInvoker Invoker { get; }

    public SizeMetrics Metrics { get; }

    /// <summary>The headers of every call; null until the server has responded, and after it has failed.</summary>
    public Metadata? Headers => _headers;

    /// <summary>
    /// Signs the user in. Without a user it makes a call that changes nothing, because a frozen server accepts
    /// connections, and a write that was sent there cannot go to another.
    /// </summary>
    /// <exception cref="RpcException">The server does not respond, or refuses the user.</exception>
    public async ValueTask<Metadata> GreetAsync(DateTime deadline, CancellationToken cancellation)
    {
        // One caller greets for all: a password costs a server a tenth of a second.
        RpcException? earlier = _refusal;
        if (!await _greeting.WaitAsync(Math.Max(0, (int)(deadline - DateTime.UtcNow).TotalMilliseconds), cancellation))
        {
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, ""));
        }

        try
        {
            if (_refusal != earlier)
            {
                throw new RpcException(_refusal!.Status);
            }

            Metadata headers = _headers ??= await AskAsync(deadline, cancellation);
            _hasResponded = true;
            if (_hasFailed)
            {
                _hasFailed = false;
                _logger.ServerRecovered(Address);
            }

            return headers;
        }
        finally
        {
            _greeting.Release();
        }
    }

    /// <summary>Sends one request, and returns its response.</summary>
    /// <exception cref="RpcException">The call failed.</exception>
    [SuppressMessage("Reliability", "CA2025", Justification = "The task that ends the stream also disposes it.")]
    public async ValueTask<byte[]> CallAsync(RemoteCall call, CallOptions settings)
    {
        if (call.Method.Type == MethodType.Unary)
        {
            using AsyncUnaryCall<byte[]> sent = Invoker.AsyncUnaryCall(call.Method, null, settings, call.Request);
            return await sent.ResponseAsync;
        }

        AsyncDuplexStreamingCall<byte[], byte[]> stream = await OpenAsync(call.Method, call.Request, settings);
        try
        {
            return await stream.ResponseStream.MoveNext(CancellationToken.None)
                ? stream.ResponseStream.Current
                : throw new RpcException(new Status(StatusCode.Unavailable, "the stream ended without a response"));
        }
        finally
        {
            _ = EndAsync(stream);
        }
    }

    /// <summary>Opens a stream, and sends its first request.</summary>
    public async ValueTask<AsyncDuplexStreamingCall<byte[], byte[]>> OpenAsync(
        RemoteMethod method, byte[] request, CallOptions settings)
    {
        AsyncDuplexStreamingCall<byte[], byte[]> call = Invoker.AsyncDuplexStreamingCall(method, null, settings);
        // If this fails, the call has ended, and reading its response says why.
        await call.RequestStream.WriteAsync(request, CancellationToken.None).IgnoreFailure();
        return call;
    }

    /// <summary>Makes the next call greet again, unless another has done so since these headers were taken.</summary>
    public void Forget(Metadata? headers) => Interlocked.CompareExchange(ref _headers, null, headers);

    public void NoteFailure(string reason)
    {
        _headers = null;
        if (!Interlocked.Exchange(ref _hasFailed, true))
        {
            _logger.ServerFailed(Address, reason);
        }
    }

    public string Describe(Status status)
    {
        Exception? cause = status.DebugException;
        if (!_hasResponded && cause is HttpRequestException { HttpRequestError: not HttpRequestError.ConnectionError })
        {
            // With TLS 1.3 a server refuses a client's certificate only after the handshake.
            return "the server has closed the connection, and may expect "
                + (StoreDialer.IsTls(Address) ? "a Certificate and Key that it trusts" : $"{Address.Scheme}s");
        }

        return cause?.GetBaseException().Message ?? (status.Detail.Length > 0 ? status.Detail : "no response");
    }

    public void Dispose() => _channel.Dispose();

    /// <summary>A server counts a stream that is just dropped as a failed call. The deadline bounds the wait.</summary>
    private static async Task EndAsync(AsyncDuplexStreamingCall<byte[], byte[]> stream)
    {
        using (stream)
        {
            // The caller has its result already.
            await stream.RequestStream.CompleteAsync().IgnoreFailure();
            // So this failure concerns nobody either.
            await stream.ResponseStream.MoveNext(CancellationToken.None).IgnoreFailure();
        }
    }

    private async ValueTask<Metadata> AskAsync(DateTime deadline, CancellationToken cancellation)
    {
        // With this header, a member that is cut off refuses calls and ends watches, instead of keeping them waiting.
        var headers = new Metadata { { "hasleader", "true" } };
        var settings = new CallOptions(headers, deadline, cancellation);
        try
        {
            if (_options.User is null)
            {
                using AsyncUnaryCall<byte[]> empty = Invoker.AsyncUnaryCall(RemoteMethods.Txn, null, settings, []);
                await empty.ResponseAsync;
                return headers;
            }

            var request = new ProtoBuffer();
            request.Bytes(1, Encoding.UTF8.GetBytes(_options.User));
            request.Bytes(2, Encoding.UTF8.GetBytes(_options.Password!));
            using AsyncUnaryCall<byte[]> call =
                Invoker.AsyncUnaryCall(RemoteMethods.Authenticate, null, settings, request.Finish());
            byte[] response = await call.ResponseAsync;
            return [.. headers, new("token", Encoding.UTF8.GetString(RemoteMessages.FieldOf(response, TokenField)))];
        }
        catch (RpcException exception) when (exception.Status.Detail == RemoteErrors.NoUsers)
        {
            // Clients get their users before authentication is turned on. They sign in when a call is refused.
            return headers;
        }
        catch (RpcException exception) when (exception.StatusCode == StatusCode.InvalidArgument)
        {
            _refusal = exception;
            throw;
        }
    }
}
