using System.Buffers;
using Grpc.Core;
using Keelson.Etcd.Client;
using Keelson.Rpc;

namespace Keelson.Wire;

/// <summary>
/// A streaming call as bytes, for tests: one reader and one writer at a time, which may be two tasks. The end of a call
/// does not throw: after the last message <see cref="Status"/> says how the call ended.
/// </summary>
public sealed class ByteStream : IMessageReader, IMessageWriter, IAsyncDisposable
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    private readonly ArrayBufferWriter<byte> _outgoing = new();
    private readonly AsyncDuplexStreamingCall<byte[], byte[]> _call;

    private ByteStream(AsyncDuplexStreamingCall<byte[], byte[]> call)
    {
        _call = call;
    }

    /// <summary>How the call ended; null while it runs.</summary>
    public RpcStatus? Status { get; private set; }

    /// <param name="channel">The channel to call on.</param>
    /// <param name="path">Such as <c>/etcdserverpb.Watch/Watch</c>.</param>
    /// <param name="options">Timeout and metadata.</param>
    public static ByteStream Open(
        CallInvoker channel, string path, EtcdCallOptions options, CancellationToken cancellationToken = default)
    {
        int slash = path.LastIndexOf('/');
        var method = new Method<byte[], byte[]>(
            MethodType.DuplexStreaming, path[1..slash], path[(slash + 1)..], Bytes, Bytes);
        return new ByteStream(
            channel.AsyncDuplexStreamingCall(method, null, options.ToCallOptions(cancellationToken)));
    }

    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync()
    {
        if (Status is not null)
        {
            return null;
        }

        try
        {
            if (await _call.ResponseStream.MoveNext(CancellationToken.None))
            {
                return _call.ResponseStream.Current;
            }

            Status = RpcStatus.OK;
        }
        catch (RpcException exception)
        {
            Status = CallStatus.Of(exception);
        }

        return null;
    }

    public IBufferWriter<byte> Begin()
    {
        _outgoing.ResetWrittenCount();
        return _outgoing;
    }

    /// <summary>False when the call is over.</summary>
    public ValueTask<bool> SendAsync() =>
        CallStatus.TrySendAsync(_call.RequestStream, _outgoing.WrittenSpan.ToArray());

    /// <summary>Says that no further message follows; reading goes on.</summary>
    public Task CompleteSendingAsync() => _call.RequestStream.CompleteAsync();

    /// <summary>Cancels the call if it still runs.</summary>
    public ValueTask DisposeAsync()
    {
        _call.Dispose();
        return default;
    }
}
