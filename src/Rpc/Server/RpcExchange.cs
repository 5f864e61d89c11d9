using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Framing;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server.Connections;
using Keelson.Rpc.Server.Http2;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Keelson.Rpc.Server;

/// <summary>
/// One call on the server. HTTP/2 streams are used again and keep this object, so that a call allocates none. It
/// belongs to the code that runs the call; other threads may only request the token.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Close gives everything back; the object itself is reused.")]
internal sealed class RpcExchange : RpcCall
{
    /// <summary>The maximum delay of a timer. A later deadline needs none.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(int.MaxValue);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private IFeatureCollection? _features;
    private IHttpRequestFeature? _request;
    private CallFeatures? _call;
    private CancellationTokenSource? _ownSource;
    private CancellationTokenRegistration _abortRegistration;
    private TimeSpan? _timeout;
    private long _startTimestamp;
    private bool _isStream;
    private RpcStatus _reason = RpcStatus.OK;

    public RpcExchange(TimeProvider time)
    {
        _time = time;
        Output = new FrameWriter { Flushing = SetContentType };
    }

    public FrameReader Input { get; } = new();

    public FrameWriter Output { get; }

    public IFeatureCollection Features => _features!;

    public IHttpRequestFeature Request => _request!;

    /// <summary>For gRPC calls only. Those come over HTTP/2, where this object stays with its stream.</summary>
    public CallFeatures Call => _call ??= new CallFeatures(_features!);

    /// <summary>The memory of the connection, which is the same for every reuse; null for other transports.</summary>
    public ConnectionMemory? Memory { get; private set; }

    public RpcRoute? Route { get; private set; }

    /// <summary>Whether a stop of the server waits for this call, because it ends by itself.</summary>
    public bool IsAwaited { get; set; }

    public override string Method => _request!.Path;

    public override bool OnlyAnswers => true;

    public override string Peer => PeerName.Of(_features!.Get<IHttpConnectionFeature>());

    public override X509Certificate2? ClientCertificate =>
        _features!.Get<ITlsConnectionFeature>()?.ClientCertificate;

    public override string? ClientName => _features!.Get<ISecuredConnectionFeature>()?.ClientName;

    public override TimeSpan? TimeLeft
    {
        get
        {
            if (_timeout is not { } timeout)
            {
                return null;
            }

            TimeSpan left = timeout - Elapsed;
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    public TimeSpan Elapsed => _time.GetElapsedTime(_startTimestamp);

    /// <summary>
    /// Without a deadline, the token of the connection is sufficient. It is created only when it is requested.
    /// </summary>
    public override CancellationToken CancellationToken =>
        _timeout is null && !_isStream ? Aborted : OwnToken();

    /// <summary>
    /// This does not read the clock, because a timer may fire slightly before the deadline of another clock.
    /// </summary>
    public override RpcStatus CancellationStatus => !_reason.IsOK ? _reason
        : Body is { IsRefused: true } ? (_isStream ? RequestRefusal.OfStream : RequestRefusal.OfCall)
        : _timeout is not null && !IsAborted && !Aborted.IsCancellationRequested ? RpcStatus.DeadlineExceeded
        : RpcStatus.Canceled;

    /// <summary>For waits on the input, which end with the connection anyway.</summary>
    public CancellationToken WaitToken => _timeout is null && !_isStream ? CancellationToken.None : OwnToken();

    /// <summary>Whether the client has ended the stream, which ends its input like a complete one.</summary>
    public bool IsAborted => _features is Http2Stream { Body.IsAborted: true };

    /// <summary>Null for HTTP/1.1.</summary>
    public ReceivedBody? Body => (_features as Http2Stream)?.Body;

    private CancellationToken Aborted => Call.Lifetime.RequestAborted;

    public override string? GetMetadata(string key) =>
        _request!.Headers.TryGetValue(key, out StringValues values) && values.Count > 0 ? values[0] : null;

    public void Start(IFeatureCollection features)
    {
        _features = features;
        _request = features as Http2Stream ?? features.GetRequiredFeature<IHttpRequestFeature>();
        Memory ??= features.Get<IMemoryPoolFeature>() as ConnectionMemory;
        _startTimestamp = features is Http2Stream stream ? stream.ArrivedAt : _time.GetTimestamp();
    }

    /// <summary>Prepares the call for its handler; a status other than success refuses it.</summary>
    public RpcStatus Open(RpcRoute route, int messageBytesMax)
    {
        Route = route;
        _isStream = route.Stream is not null;
        string? timeoutText = GetMetadata("grpc-timeout");
        if (timeoutText is not null)
        {
            if (!GrpcTimeout.TryParse(timeoutText, out TimeSpan timeout))
            {
                return new RpcStatus(StatusCode.Internal, $"malformed grpc-timeout: \"{timeoutText}\"");
            }

            _timeout = timeout;
        }

        Input.Start(Call.RequestBody.Reader, GetMetadata("grpc-encoding"), messageBytesMax, Body?.Share);
        Output.Start(Call.ResponseBody.Writer);
        return TimeLeft == TimeSpan.Zero ? RpcStatus.DeadlineExceeded : RpcStatus.OK;
    }

    /// <summary>Called before anything of a response is sent.</summary>
    public void SetContentType()
    {
        if (!Call.Response.HasStarted)
        {
            Call.Response.Headers.ContentType = RpcResponse.ContentType;
        }
    }

    /// <summary>Cancels the call's token.</summary>
    public void Cancel()
    {
        OwnToken();
        _ownSource!.Cancel();
    }

    public override void Cancel(RpcStatus reason)
    {
        _reason = reason;
        Cancel();
    }

    internal override void BeginWaiting() => Body?.ExamineAll();

    internal override void ReleaseRequest() => Input.Release();

    /// <summary>The final status of the call: the server's reason to end it, or that of the handler.</summary>
    public RpcStatus FinalStatus(RpcStatus response) => _reason.IsOK ? response : _reason;

    /// <summary>Ends the call and resets this object for the next one.</summary>
    public void Close()
    {
        _abortRegistration.Dispose();
        _abortRegistration = default;
        _ownSource?.Dispose();
        _ownSource = null;
        _timeout = null;
        _isStream = false;
        _reason = RpcStatus.OK;
        IsAwaited = false;
        Route = null;
        Output.Stop();
        _request = null;
        _features = null;
    }

    private CancellationToken OwnToken()
    {
        lock (_gate)
        {
            if (_ownSource is null)
            {
                TimeSpan delay = TimeLeft is { } left && left < DelayMax ? left : Timeout.InfiniteTimeSpan;
                _ownSource = new CancellationTokenSource(delay, _time);
                _abortRegistration = Aborted.UnsafeRegister(
                    static source => ((CancellationTokenSource)source!).Cancel(), _ownSource);
            }

            return _ownSource.Token;
        }
    }
}
