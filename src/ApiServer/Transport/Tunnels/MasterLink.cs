using System.Net;
using System.Net.Security;
using Keelson.Base.Net;
using Keelson.Rpc.Tunnels;

namespace Keelson.ApiServer.Transport.Tunnels;

/// <summary>A tunnel to another master, which passes streams on to its nodes. It exists while it is used.</summary>
/// <param name="tls">Has this master's certificate, and the CAs as they are now.</param>
internal sealed class MasterLink(
    IPEndPoint master, Func<SslClientAuthenticationOptions> tls, TimeProvider time, CancellationToken stop)
{
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(10);

    /// <summary>How long a caller waits for a master before it looks for other ways.</summary>
    private static readonly TimeSpan PatienceMax = TimeSpan.FromSeconds(1);

    /// <summary>With <see cref="AnswerMax"/>, this frees connections from a dead master within four seconds.</summary>
    private static readonly TimeSpan PingPeriod = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private Task _running = Task.CompletedTask;
    private TaskCompletionSource<TunnelSession?> _connected = new();
    private long _usedAt;

    /// <summary>Null unless the last attempt has failed. Callers then do not wait for the next one.</summary>
    private volatile string? _failure;

    /// <exception cref="TunnelRefusedException">The master cannot be asked, or has refused.</exception>
    public async Task<Stream> OpenAsync(TunnelTarget target, CancellationToken cancellation)
    {
        Task<TunnelSession?> connected = Connect();
        if (_failure is null && !connected.IsCompleted)
        {
            await Task.WhenAny(connected, Task.Delay(PatienceMax, time, cancellation));
        }

        if (!connected.IsCompleted || await connected is not { } session)
        {
            throw new TunnelRefusedException(
                TunnelRefusal.NoTunnel, $"the master {master} cannot be asked: {_failure ?? "no response"}");
        }

        return await session.OpenAsync(target, cancellation);
    }

    private Task<TunnelSession?> Connect()
    {
        lock (_lock)
        {
            _usedAt = time.GetTimestamp();
            if (_running.IsCompleted)
            {
                var connected = _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
                // The link outlives the request that has caused it, and must not keep its context.
                using AsyncFlowControl flow = ExecutionContext.SuppressFlow();
                _running = Task.Run(() => RunAsync(connected));
            }

            return _connected.Task;
        }
    }

    private async Task RunAsync(TaskCompletionSource<TunnelSession?> connected)
    {
        try
        {
            using HttpResponseMessage response = await UpgradeAsync();
            await using Stream connection = await response.Content.ReadAsStreamAsync(stop);
            using var session = new TunnelSession(connection, connect: null, time);
            _failure = null;
            connected.SetResult(session);
            Task running = session.RunAsync(stop);
            await WatchAsync(session, running);
            await running;
        }
        catch (Exception exception)
        {
            // Each caller that has no other way reports this reason.
            _failure = exception is OperationCanceledException ? "no response" : exception.GetBaseException().Message;
            connected.TrySetResult(null);
            await Task.Delay(RetryDelays.AfterFailure, time, CancellationToken.None);
        }
    }

    private async Task<HttpResponseMessage> UpgradeAsync()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(ConnectMax);
        using var http = new HttpMessageInvoker(
            new SocketsHttpHandler { SslOptions = tls(), AllowAutoRedirect = false }.DialDirectly());
        using HttpRequestMessage request =
            TunnelHandshake.CreateRequest(new Uri($"https://{master}{TunnelHandshake.MasterPath}"));
        HttpResponseMessage response = await http.SendAsync(request, limit.Token);
        if (response.StatusCode != HttpStatusCode.SwitchingProtocols)
        {
            response.Dispose();
            throw new IOException($"it has responded with {(int)response.StatusCode}");
        }

        return response;
    }

    private async Task WatchAsync(TunnelSession session, Task running)
    {
        while (await Task.WhenAny(running, Task.Delay(PingPeriod, time, CancellationToken.None)) != running)
        {
            if (session.StreamCount > 0)
            {
                Volatile.Write(ref _usedAt, time.GetTimestamp());
            }
            else if (time.GetElapsedTime(Volatile.Read(ref _usedAt)) > IdleMax)
            {
                session.End("it is not used");
            }

            await session.EndUnlessAnsweredAsync(AnswerMax);
        }
    }
}
