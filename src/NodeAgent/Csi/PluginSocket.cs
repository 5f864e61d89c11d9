using Grpc.Core;
using Grpc.Net.Client;
using Keelson.Base.Net;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Csi;

/// <summary>
/// Calls to a plugin over its Unix socket. Each has a connection of its own, as the kubelet's have: calls are rare, and
/// plugins come and go.
/// </summary>
/// <param name="timeout">For each call.</param>
internal sealed class PluginSocket(string path, TimeSpan timeout, TimeProvider time)
{
    /// <exception cref="DriverException">The plugin has failed, or has not answered in time.</exception>
    public async Task<TResponse> CallAsync<TResponse>(
        Func<ChannelBase, CallOptions, AsyncUnaryCall<TResponse>> call, CancellationToken cancellation)
    {
        using GrpcChannel channel = CreateChannel();
        using var expiry = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, expiry.Token);
        // Drivers pass the deadline on to what they call. gRPC compares it with the machine's clock.
        var options = new CallOptions(
            deadline: TimeProvider.System.GetUtcNow().UtcDateTime + timeout, cancellationToken: either.Token);
        try
        {
            return await call(channel, options);
        }
        catch (RpcException exception)
        {
            cancellation.ThrowIfCancellationRequested();
            throw expiry.IsCancellationRequested || exception.StatusCode == StatusCode.DeadlineExceeded
                ? new DriverException(StatusCode.DeadlineExceeded, "context deadline exceeded")
                : FailureOf(exception);
        }
    }

    /// <summary>Passes on the messages of a stream until it ends.</summary>
    /// <exception cref="DriverException">The stream has failed.</exception>
    public async Task FollowAsync<TMessage>(
        Func<ChannelBase, CallOptions, AsyncServerStreamingCall<TMessage>> call,
        Action<TMessage> receive,
        CancellationToken cancellation)
    {
        using GrpcChannel channel = CreateChannel();
        try
        {
            using AsyncServerStreamingCall<TMessage> stream = call(channel, new(cancellationToken: cancellation));
            while (await stream.ResponseStream.MoveNext(cancellation))
            {
                receive(stream.ResponseStream.Current);
            }
        }
        catch (RpcException exception)
        {
            cancellation.ThrowIfCancellationRequested();
            throw FailureOf(exception);
        }
    }

    /// <summary>A connection that broke says nothing of what the driver has done.</summary>
    private static DriverException FailureOf(RpcException exception) => exception.Status.DebugException is { } cause
        ? new DriverException(StatusCode.Unavailable, cause.GetBaseException().Message)
        : new DriverException(exception.StatusCode, exception.Status.Detail);

    private GrpcChannel CreateChannel() => GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions
    {
        HttpHandler = new SocketsHttpHandler().DialWith(ConnectAsync),
        DisposeHttpClient = true,
    });

    /// <summary>A Unix socket address is limited to 107 bytes, and the node's folder may take most of them.</summary>
    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        int file = NativeFiles.OpenName(NativeFiles.Resolve(path) ?? path);
        if (file < 0)
        {
            throw new IOException($"dial unix {path}: connect: no such file or directory");
        }

        try
        {
            return await UnixDialer.ConnectAsync(NativeFiles.PathOf(file), path, cancellation);
        }
        finally
        {
            _ = NativeFiles.Close(file);
        }
    }
}
