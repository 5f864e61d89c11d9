using System.Runtime.CompilerServices;
using Grpc.Core;
using Keelson.Base.Identity;
using Keelson.Etcd.Messages;

namespace Keelson.Etcd.Client;

/// <summary>
/// A client for etcd and compatible servers. It retries calls as etcd's Go client does (<see cref="RetryRule"/>).
/// </summary>
internal sealed class EtcdClient : KeyValueCalls, IKeyValueStore
{
    private static readonly Method<WatchRequest, WatchReply> Watch = new(
        MethodType.DuplexStreaming,
        "etcdserverpb.Watch",
        "Watch",
        MessageMethod.CreateWriter<WatchRequest>(),
        new Marshaller<WatchReply>(
            static (_, _) => throw new NotSupportedException(),
            static context => ReplyReader.ReadWatch(context.PayloadAsNewBuffer())));

    private static readonly Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LeaseKeepAlive =
        MessageMethod.Create<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
            MethodType.DuplexStreaming, "/etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveResponse.Parser);

    private readonly EtcdChannel _channel;
    private readonly EtcdCallOptions _read;
    private readonly EtcdCallOptions _write;

    /// <param name="channel">The connection to the servers. The caller disposes of it.</param>
    /// <param name="options">The timeout and metadata (for example <c>token</c>) of every call; null for none.</param>
    public EtcdClient(EtcdChannel channel, EtcdCallOptions? options = null)
    {
        _channel = channel;
        EtcdCallOptions common = options ?? EtcdCallOptions.None;
        _read = common with { Retry = RetryRule.IfUnavailable };
        _write = common with { Retry = RetryRule.IfNeverSent };
    }

    public ValueTask<RpcResult<RangeReply>> RangeAsync(RangeCommand command, CancellationToken cancellationToken) =>
        command is { BytesMax: > 0 and < EtcdEndpoint.PageBytesMax, Limit: > 1 }
            ? ReadPageAsync(command, cancellationToken)
            : CallAsync(EtcdMethods.Range, command, cancellationToken);

    public async IAsyncEnumerable<WatchReply> WatchAsync(
        WatchCommand command, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        bool isRefused = true;
        for (int tries = 1; isRefused; tries++)
        {
            isRefused = false;
            await foreach (WatchReply reply in WatchOneAsync(command, cancellationToken))
            {
                isRefused = reply.End is { } end
                    && await _channel.ShouldFailOverAsync(_read.Retry, end, tries, cancellationToken);
                if (!isRefused)
                {
                    yield return reply;
                }
            }
        }
    }

    public async ValueTask<RpcResult<LeaseReply>> LeaseKeepAliveAsync(
        LeaseId lease, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            RpcResult<LeaseReply> result = await KeepAliveOnceAsync(lease, cancellationToken);
            if (result.IsOK
                || !await _channel.ShouldFailOverAsync(_read.Retry, result.Status, tries, cancellationToken))
            {
                return result;
            }
        }
    }

    private protected override ValueTask<RpcResult<TReply>> CallAsync<TCommand, TReply>(
        EtcdMethod<TCommand, TReply> method, TCommand command, CancellationToken cancellationToken) =>
        _channel.CallAsync(method.Definition, command, method.IsRead ? _read : _write, cancellationToken);

    /// <summary>etcd cannot limit a range by size, so one that turns out too large is read with fewer keys.</summary>
    private async ValueTask<RpcResult<RangeReply>> ReadPageAsync(
        RangeCommand command, CancellationToken cancellationToken)
    {
        const int Divisor = 16;
        RpcResult<RangeReply> page = await _channel.CallAsync(
            EtcdMethods.Page, command, _read with { IsPage = true }, cancellationToken);
        return page.Status.Code == Rpc.StatusCode.ResourceExhausted && page.Status != EtcdErrors.TooManyRequests
            ? await RangeAsync(command with { Limit = Math.Max(1, command.Limit / Divisor) }, cancellationToken)
            : page;
    }

    /// <summary>Runs the watch on a single server.</summary>
    private async IAsyncEnumerable<WatchReply> WatchOneAsync(
        WatchCommand command, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using AsyncDuplexStreamingCall<WatchRequest, WatchReply> call = _channel.AsyncDuplexStreamingCall(
            // The timeout is meant for single calls. A watch lasts until its reader stops.
            Watch, null, (_read with { Timeout = null }).ToCallOptions(cancellationToken));
        await CallStatus.TrySendAsync(call.RequestStream, MessageMapping.ToMessage(command));
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task requesting = RequestProgressAsync(call.RequestStream, command.ProgressInterval, ended.Token);
        try
        {
            WatchReply reply;
            do
            {
                (RpcStatus error, WatchReply? response) = await ReadAsync(call.ResponseStream);
                reply = response ?? new WatchReply(default, []) { End = error };
                yield return reply;
            }
            while (reply.End is null);
        }
        finally
        {
            await ended.CancelAsync();
            // Aborts a send that is blocked.
            call.Dispose();
            await requesting;
        }
    }

    private async ValueTask<RpcResult<LeaseReply>> KeepAliveOnceAsync(
        LeaseId lease, CancellationToken cancellationToken)
    {
        using AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
            _channel.AsyncDuplexStreamingCall(LeaseKeepAlive, null, _read.ToCallOptions(cancellationToken));
        await CallStatus.TrySendAsync(call.RequestStream, new LeaseKeepAliveRequest { ID = lease.Value });
        (RpcStatus error, LeaseKeepAliveResponse? response) = await ReadAsync(call.ResponseStream);
        return response is not null ? MessageMapping.FromMessage(response)
            : error.IsOK ? EtcdErrors.LeaseNotFound
            : error;
    }

    private async Task RequestProgressAsync(
        IClientStreamWriter<WatchRequest> requests, TimeSpan? interval, CancellationToken ended)
    {
        if (interval is null)
        {
            return;
        }

        var request = new WatchRequest { ProgressRequest = new WatchProgressRequest() };
        try
        {
            do
            {
                await Task.Delay(interval.Value, _channel.Time, ended);
            }
            while (await CallStatus.TrySendAsync(requests, request));
        }
        catch (OperationCanceledException)
        {
            // Nobody reads the watch any more.
        }
    }

    /// <summary>Returns the next response, or the final status if the call has ended.</summary>
    private static async ValueTask<(RpcStatus End, T? Response)> ReadAsync<T>(IAsyncStreamReader<T> responses)
        where T : class
    {
        try
        {
            return (RpcStatus.OK, await responses.MoveNext(CancellationToken.None) ? responses.Current : null);
        }
        catch (RpcException exception)
        {
            return (CallStatus.Of(exception), null);
        }
    }
}
