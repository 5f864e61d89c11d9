using System.Collections.Concurrent;
using Grpc.Core;
using Keelson.Rpc;
using StatusCode = Keelson.Rpc.StatusCode;

namespace Keelson.Chaos.Clients;

/// <summary>
/// A member's streams for renewals. As in etcd's Go client, a stream stays open and carries those of many leases. Here
/// it carries one at a time, so that each response has its request.
/// </summary>
internal sealed class RenewalStreams : IDisposable
{
    private readonly ConcurrentStack<AsyncDuplexStreamingCall<byte[], byte[]>> _idle = [];

    public async Task<RpcResult<byte[]>> CallAsync(
        Func<AsyncDuplexStreamingCall<byte[], byte[]>> open, byte[] request, TimeSpan timeout)
    {
        AsyncDuplexStreamingCall<byte[], byte[]> stream = _idle.TryPop(out var idle) ? idle : open();
        RpcResult<byte[]> reply = await ExchangeAsync(stream, request, timeout);
        if (reply.IsOK)
        {
            _idle.Push(stream);
        }
        else
        {
            // Whatever has broken this stream has probably broken the others too.
            stream.Dispose();
            Dispose();
        }

        return reply;
    }

    public void Dispose()
    {
        while (_idle.TryPop(out var stream))
        {
            stream.Dispose();
        }
    }

    private static async Task<RpcResult<byte[]>> ExchangeAsync(
        AsyncDuplexStreamingCall<byte[], byte[]> stream, byte[] request, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout);
        try
        {
            await stream.RequestStream.WriteAsync(request, deadline.Token);
            return await stream.ResponseStream.MoveNext(deadline.Token)
                ? stream.ResponseStream.Current
                : new RpcStatus(StatusCode.Unavailable, "the stream has ended");
        }
        catch (RpcException failure) when (failure.StatusCode != 0 && !deadline.IsCancellationRequested)
        {
            return new RpcStatus((StatusCode)failure.StatusCode, failure.Status.Detail);
        }
        catch (Exception failure) when (failure
            is RpcException or OperationCanceledException or IOException or InvalidOperationException)
        {
            return new RpcStatus(StatusCode.Unavailable, failure.Message);
        }
    }
}
