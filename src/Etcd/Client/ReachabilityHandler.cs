using System.Net;
using System.Net.Http.Headers;
using Keelson.Base.Tasks;

namespace Keelson.Etcd.Client;

/// <summary>
/// Records failed connections to a server and calls that it leaves unanswered, so that later calls go elsewhere.
/// </summary>
/// <remarks>
/// A frozen process, or a machine behind a network partition, still accepts calls, and each would wait for its timeout.
/// A connection to a machine that is off takes seconds to fail. So a server is skipped until it answers a probe, much
/// as gRPC's round_robin policy uses only ready connections.
/// </remarks>
internal sealed class ReachabilityHandler(HttpMessageHandler transport, EtcdChannelOptions options)
    : DelegatingHandler(transport)
{
    /// <summary>
    /// Long enough for a healthy server's first response, which may be slow while other servers are called too.
    /// </summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ProbeIntervalMin = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _disposed = new();
    private volatile ConnectionFailure? _failure;
    private long _sentTimestamp;
    private int _givenUp;

    /// <summary>The last failed connection; null if the server has responded since.</summary>
    public ConnectionFailure? Failure => _failure;

    public bool IsSkipped => _failure is not null || IsUnresponsive;

    /// <summary>Whether the oldest call since the server's last response has waited too long.</summary>
    private bool IsUnresponsive => Volatile.Read(ref _sentTimestamp) is not 0 and var sent
        && options.Time.GetElapsedTime(sent) > ResponseTimeout;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Interlocked.CompareExchange(ref _sentTimestamp, options.Time.GetTimestamp(), 0);
        try
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            NoteResponse();
            return response;
        }
        catch (OperationCanceledException exception) when (exception.InnerException is TimeoutException)
        {
            // The transport reports its ConnectTimeout as a cancellation, which no caller would retry.
            var timeout = new HttpRequestException(
                HttpRequestError.ConnectionError,
                $"no connection in {options.ConnectTimeout.TotalSeconds} s ({request.RequestUri!.Authority})");
            NoteUnreachable(request.RequestUri, timeout);
            throw timeout;
        }
        catch (HttpRequestException exception) when (CallStatus.NeverConnected(exception))
        {
            NoteUnreachable(request.RequestUri!, exception);
            throw;
        }
        catch
        {
            _ = ProbeAsync(request.RequestUri!);
            throw;
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _disposed.Cancel();
        }

        base.Dispose(disposing);
    }

    private void NoteResponse()
    {
        _failure = null;
        Volatile.Write(ref _sentTimestamp, 0);
    }

    private void NoteUnreachable(Uri address, HttpRequestException error)
    {
        _failure = new ConnectionFailure(CallStatus.OfConnection(error), options.Time);
        _ = ProbeAsync(address);
    }

    /// <summary>After a call without a response, probes until the server responds. One loop serves all calls.</summary>
    private async Task ProbeAsync(Uri address)
    {
        if (Interlocked.Increment(ref _givenUp) > 1)
        {
            return;
        }

        TimeSpan interval = options.PenaltyTime > ProbeIntervalMin ? options.PenaltyTime : ProbeIntervalMin;
        bool isOver = false;
        while (!isOver && !_disposed.IsCancellationRequested)
        {
            // Wait first: most calls are cancelled for other reasons, and other calls are answered meanwhile.
            await Task.Delay(interval, _disposed.Token).IgnoreCancellation();
            int known = Volatile.Read(ref _givenUp);
            if ((_failure is null && Volatile.Read(ref _sentTimestamp) == 0)
                || await RespondsAsync(new Uri(address, "/grpc.health.v1.Health/Check")))
            {
                NoteResponse();
                isOver = Interlocked.Add(ref _givenUp, -known) == 0;
            }
        }
    }

    /// <summary>Any response will do, even that the method does not exist.</summary>
    private async Task<bool> RespondsAsync(Uri method)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, method)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            // An empty message: no compression, no length.
            Content = new ByteArrayContent(new byte[5]),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token);
        deadline.CancelAfter(ResponseTimeout);
        try
        {
            using HttpResponseMessage response = await base.SendAsync(request, deadline.Token);
            return true;
        }
        catch (Exception exception) when (
            exception is HttpRequestException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }
}
