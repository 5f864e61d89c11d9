using Grpc.Core;

namespace Keelson.Etcd.Client;

/// <summary>
/// Distributes gRPC calls over several servers round robin. If a connection to a server fails, the server is skipped
/// until it responds again. This class is thread-safe.
/// </summary>
public sealed class EtcdChannel : CallInvoker, IDisposable
{
    private static readonly Method<AuthenticateRequest, AuthenticateResponse> Authenticate =
        MessageMethod.Create<AuthenticateRequest, AuthenticateResponse>(
            MethodType.Unary, "/etcdserverpb.Auth/Authenticate", AuthenticateResponse.Parser);

    private readonly EtcdChannelOptions _options;
    private readonly EtcdEndpoint[] _endpoints;
    private uint _turn;

    public EtcdChannel(EtcdChannelOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfZero(options.Endpoints.Count, nameof(options));
        _options = options;
        _endpoints = [.. options.Endpoints.Select(endpoint => new EtcdEndpoint(endpoint, options))];
    }

    internal TimeProvider Time => _options.Time;

    /// <summary>Makes a unary call, and retries it according to <see cref="EtcdCallOptions.Retry"/>.</summary>
    public async ValueTask<RpcResult<TResponse>> CallAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        TRequest request,
        EtcdCallOptions options,
        CancellationToken cancellationToken = default)
        where TRequest : class
        where TResponse : class
    {
        CallOptions settings = options.ToCallOptions(cancellationToken);
        for (int tries = 1; ; tries++)
        {
            EtcdEndpoint endpoint = Next();
            bool wasSent = false;
            // A new call always connects, and the library reports a deadline that has passed.
            if (tries == 1 || settings.Deadline <= DateTime.UtcNow || endpoint.TryBeginRetry(out RpcStatus status))
            {
                try
                {
                    CallInvoker invoker = options.IsPage ? endpoint.PageInvoker : endpoint.Invoker;
                    using AsyncUnaryCall<TResponse> call = invoker.AsyncUnaryCall(method, null, settings, request);
                    return await call.ResponseAsync;
                }
                catch (RpcException exception)
                {
                    (status, wasSent) = (CallStatus.Of(exception), !CallStatus.WasNeverSent(exception));
                }
            }

            if (!RetryPolicy.MayRetry(options.Retry, status, wasSent, tries)
                && !RetryPolicy.MayTryAnother(options.Retry, status, tries, _endpoints.Length))
            {
                return status;
            }

            if (!await BackOffAsync(tries, cancellationToken))
            {
                return RpcStatus.Canceled;
            }
        }
    }

    /// <summary>
    /// For streams, which a learner refuses before its first response. Returns whether to retry, which then reaches the
    /// next server.
    /// </summary>
    internal async ValueTask<bool> ShouldFailOverAsync(
        RetryRule rule, RpcStatus refusal, int tries, CancellationToken cancellationToken) =>
        RetryPolicy.MayTryAnother(rule, refusal, tries, _endpoints.Length)
        && await BackOffAsync(tries, cancellationToken);

    /// <summary>Signs a user in. Returns the options with the token that the server wants in every call.</summary>
    public async ValueTask<RpcResult<EtcdCallOptions>> SignInAsync(
        string user, string password, EtcdCallOptions options, CancellationToken cancellationToken)
    {
        RpcResult<AuthenticateResponse> result = await CallAsync(
            Authenticate, new AuthenticateRequest { Name = user, Password = password }, options, cancellationToken);
        return result.IsOK ? options with { Metadata = [new("token", result.Value.Token)] } : result.Status;
    }

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Next().Invoker.BlockingUnaryCall(method, host, options, request);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Next().Invoker.AsyncUnaryCall(method, host, options, request);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Next().Invoker.AsyncServerStreamingCall(method, host, options, request);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        Next().Invoker.AsyncClientStreamingCall(method, host, options);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        Next().Invoker.AsyncDuplexStreamingCall(method, host, options);

    public void Dispose() => Array.ForEach(_endpoints, static endpoint => endpoint.Dispose());

    /// <summary>Waits between two attempts; false if the caller cancelled.</summary>
    private async ValueTask<bool> BackOffAsync(int tries, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(
                RetryPolicy.Delay(tries, _endpoints.Length, Random.Shared.NextDouble()),
                _options.Time,
                cancellationToken);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Returns the next server that is not skipped. If all are skipped, it returns the next one.</summary>
    private EtcdEndpoint Next()
    {
        uint turn = Interlocked.Increment(ref _turn);
        for (uint step = 0; step < _endpoints.Length; step++)
        {
            EtcdEndpoint endpoint = At(turn + (ulong)step);
            if (!endpoint.IsSkipped)
            {
                return endpoint;
            }
        }

        return At(turn);
    }

    private EtcdEndpoint At(ulong turn) => _endpoints[(int)(turn % (uint)_endpoints.Length)];
}
