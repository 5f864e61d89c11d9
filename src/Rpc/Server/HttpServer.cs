using System.Net;
using Keelson.Base.Tasks;
using Keelson.Rpc.Server.Connections;
using Keelson.Rpc.Server.Headers;
using Keelson.Rpc.Server.Http2;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Keelson.Rpc.Server;

/// <summary>
/// An HTTP server. Kestrel listens and serves HTTP/1.1, without hosting, routing and dependency injection; HTTP/2 is
/// this project's own (<see cref="Http2Connection"/>).
/// </summary>
public sealed class HttpServer : IAsyncDisposable
{
    /// <summary>
    /// How long a stopping server lets clients read what was written, after the last counted call. etcd closes its
    /// clients' connections without waiting (etcd 3.5.16, embed/serve.go).
    /// </summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>A tenth of the grace period.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly HttpServerOptions _options;
    private readonly KestrelServer _kestrel;
    private readonly BoundedListenerFactory _listeners;
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<ListenOptions> _bound = [];
    private Http2Delegate? _http2;
    private bool _isStopped;

    public HttpServer(HttpServerOptions options)
    {
        _options = options;
        var kestrelOptions = new KestrelServerOptions
        {
            AddServerHeader = false,
            // As in Go, the host of an absolute target wins over the Host header.
            AllowHostHeaderOverride = true,
            RequestHeaderEncodingSelector = HostHeaderEncoding.Select,
        };
        if (options.ResponseHeaderEncoding is { } encoding)
        {
            kestrelOptions.ResponseHeaderEncodingSelector = _ => encoding;
        }

        ApplyLimits(kestrelOptions.Limits);
        foreach (ListenAddress address in options.Listen)
        {
            Listen(kestrelOptions, address);
        }

        var gate = new ConnectionGate(options.ConnectionsMax, options.ConnectionObserver)
        {
            MakesRoom = options.MakesRoom,
        };
        _listeners = new BoundedListenerFactory(options, gate);
        _kestrel = new KestrelServer(Options.Create(kestrelOptions), _listeners, NullLoggerFactory.Instance);
    }

    /// <summary>
    /// Cancelled when the server begins to stop. Streams that never end by themselves should end then.
    /// </summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>The addresses in the order of the options, with the ports that were chosen.</summary>
    public IReadOnlyList<EndPoint> EndPoints => [.. _bound.Select(bound => bound.EndPoint)];

    /// <inheritdoc cref="HttpServerOptions.UnsentAnswers"/>
    public AdmissionGate UnsentAnswers => _options.UnsentAnswers;

    /// <summary>The calls that a stop waits for. The application counts them.</summary>
    public RunningCalls Running { get; } = new();

    /// <exception cref="IOException">An address is in use.</exception>
    public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        _http2 = (connection, stream, first) => new Http2Connection(
            connection, stream, _options, served => new Http2Stream<TContext>(served, application)).RunAsync(first);
        return _kestrel.StartAsync(application, cancellationToken);
    }

    /// <summary>
    /// Stops listening, tells clients to begin no new calls (GOAWAY), and waits for running calls for up to
    /// <paramref name="drain"/>. Then it aborts the rest. Streams are not waited for once no counted call runs, because
    /// their clients may never read again.
    /// </summary>
    public async Task StopAsync(TimeSpan drain)
    {
        if (_isStopped)
        {
            return;
        }

        _isStopped = true;
        await _stopping.CancelAsync();
        using var deadline = new CancellationTokenSource(drain, _options.Time);
        Task stopped = _kestrel.StopAsync(deadline.Token);
        await AbortWhenIdleAsync(stopped, deadline);
        await stopped;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(TimeSpan.Zero);
        _kestrel.Dispose();
        _listeners.Dispose();
        _stopping.Dispose();
    }

    private async Task AbortWhenIdleAsync(Task stopped, CancellationTokenSource deadline)
    {
        for (TimeSpan idle = TimeSpan.Zero; idle < GracePeriod && !stopped.IsCompleted;)
        {
            await stopped.WaitAtMost(PollInterval, _options.Time);
            idle = Running.IsIdle ? idle + PollInterval : TimeSpan.Zero;
        }

        await deadline.CancelAsync();
    }

    private void ApplyLimits(KestrelServerLimits limits)
    {
        limits.RequestHeadersTimeout = _options.HeadersTimeout;
        limits.KeepAliveTimeout = _options.IdleTimeout;
        limits.MaxRequestHeadersTotalSize = _options.HeaderBytesMax;
        limits.MaxRequestHeaderCount = RequestHead.CountMax;
        limits.MaxRequestLineSize = _options.HeaderBytesMax;
        // A stream may run for days, and an idle one transfers no bytes, so limits of size and rate make no sense.
        limits.MaxRequestBodySize = null;
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null;
    }

    private void Listen(KestrelServerOptions kestrelOptions, ListenAddress address)
    {
        void Configure(ListenOptions listen)
        {
            listen.Protocols = HttpProtocols.Http1;
            _bound.Add(listen);
            listen.Use(next => connection => RunAsync(connection, address, next));
        }

        if (address.UnixPath is not null)
        {
            kestrelOptions.ListenUnixSocket(address.UnixPath, Configure);
            return;
        }

        Invariant.Require(address.Address is not null);
        kestrelOptions.Listen(address.Address, Configure);
    }

    private Task RunAsync(ConnectionContext connection, ListenAddress address, ConnectionDelegate next)
    {
        var protocols = new ServedProtocols(_options, next, _http2!);
        return address.Tls is not { } tls ? PlainConnection.RunAsync(connection, protocols)
            : address.AcceptsPlainText ? TlsOrPlainConnection.RunAsync(connection, tls, protocols)
            : TlsConnection.RunAsync(connection, tls, protocols);
    }
}
