using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Net.Sockets;

namespace Keelson.Bench.Load.Transport;

/// <summary>
/// TLS on a polled socket. <see cref="SslStream"/> cannot give up a read, so one stays pending, and goes on in the
/// caller's thread when the socket has bytes.
/// </summary>
internal sealed class TlsLink : IDisposable
{
    private const int HandshakeMilliseconds = 10_000;

    private readonly Wire _wire;
    private readonly SslStream _tls;
    private readonly byte[] _plain = new byte[64 << 10];
    private Task<int>? _read;

    /// <param name="socket">It must block until this returns, and never afterwards.</param>
    public TlsLink(Socket socket, SslClientAuthenticationOptions options)
    {
        socket.ReceiveTimeout = HandshakeMilliseconds;
        _wire = new Wire(socket);
        _tls = new SslStream(_wire);
        options.ApplicationProtocols = [SslApplicationProtocol.Http2];
        _tls.AuthenticateAsClient(options);
    }

    public bool HasOutput => !_wire.Output.IsEmpty;

    /// <summary>Returns whether the socket took everything.</summary>
    public bool Send(OutputBuffer plain)
    {
        plain.MoveTo(_tls);
        return _wire.Output.Flush(_wire.Socket);
    }

    /// <summary>Returns the next bytes, which are valid until the next call; empty if none have arrived.</summary>
    [SuppressMessage("Usage", "VSTHRD002", Justification = "The task has completed.")]
    public ReadOnlySpan<byte> Receive()
    {
        _wire.Arrival?.TrySetResult();
        _read ??= _tls.ReadAsync(_plain).AsTask();
        if (!_read.IsCompleted)
        {
            return [];
        }

        int count = _read.GetAwaiter().GetResult();
        _read = null;
        return count > 0 ? _plain.AsSpan(0, count) : throw new IOException("the server closed the connection");
    }

    public void Dispose() => _tls.Dispose();

    private sealed class Wire(Socket socket) : NetworkStream(socket)
    {
        public OutputBuffer Output { get; } = new();

        public TaskCompletionSource? Arrival { get; private set; }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            buffer.CopyTo(Output.Append(buffer.Length));
            Output.Flush(Socket);
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            int count = 0;
            while (!buffer.IsEmpty && !TryReceive(buffer.Span, out count))
            {
                Arrival = new TaskCompletionSource();
                await Arrival.Task;
            }

            return count;
        }

        private bool TryReceive(Span<byte> buffer, out int count)
        {
            count = Socket.Receive(buffer, SocketFlags.None, out SocketError error);
            return error != SocketError.WouldBlock;
        }
    }
}
