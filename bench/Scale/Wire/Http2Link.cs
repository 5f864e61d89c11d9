using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Security.Authentication;
using Keelson.Base.Codec;
using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Scale.Wire;

/// <summary>
/// One HTTP/2 connection (RFC 9113). It ignores the server's windows, because request bodies are a few kilobytes.
/// </summary>
internal sealed class Http2Link
{
    private const int WindowBytes = 1 << 30;
    private const int FrameBytesMax = 16 << 10;
    private const int CancelCode = 8;

    /// <summary>client-go pings a connection that was silent for this long.</summary>
    private static readonly TimeSpan PingPeriod = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly HeaderCodec _headers;
    private readonly Dictionary<int, Exchange> _open = [];
    private readonly PooledBuffer _block = new();
    private PooledBuffer _ready = new();
    private PooledBuffer _sending = new();
    private Stream? _transport;
    private int _lastStream = -1;
    private int _unacknowledgedBytes;
    private bool _isSending;
    private bool _isSilent;
    private bool _isClosing;

    public Http2Link(HeaderCodec headers)
    {
        _headers = headers;
        _ready.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);

        // No header table, no push, and the largest window for each stream.
        Write(FrameType.Settings, FrameFlags.None, 0, [0, 1, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 4, 127, 255, 255, 255]);
        Write(FrameType.WindowUpdate, 0, WindowBytes);
    }

    /// <summary>Requests wait until it is connected.</summary>
    public async Task RunAsync(Task<Stream> connecting)
    {
        string reason = "the server closed the connection";
        try
        {
            await using Stream transport = await connecting;
            await using Timer pings = new(_ => PingIfSilent(), null, PingPeriod, PingPeriod);
            await ReadAsync(transport);
        }
        catch (Exception error) when (IsNetworkError(error))
        {
            reason = error.Message;
        }
        finally
        {
            Close(reason);
        }
    }

    /// <summary>False if the connection takes no more requests.</summary>
    public bool TrySend(Exchange exchange)
    {
        lock (_lock)
        {
            if (_isClosing)
            {
                return false;
            }

            _open.Add(exchange.Stream = _lastStream += 2, exchange);
            WriteRequest(exchange, exchange.Content?.Bytes);
        }

        Flush();
        return true;
    }

    public void Cancel(Exchange exchange)
    {
        lock (_lock)
        {
            if (_open.GetValueOrDefault(exchange.Stream) == exchange)
            {
                Write(FrameType.ResetStream, exchange.Stream, CancelCode);
                End(exchange, "cancelled");
            }
        }

        Flush();
    }

    public void Close(string reason)
    {
        lock (_lock)
        {
            _isClosing = true;
            Array.ForEach([.. _open.Values], exchange => End(exchange, reason));
        }

        _transport?.Dispose();
    }

    private static bool IsNetworkError(Exception error) => error
        is IOException or SocketException or AuthenticationException or OperationCanceledException
        or ObjectDisposedException;

    private void WriteRequest(Exchange exchange, ReadOnlySpan<byte> body)
    {
        static FrameFlags EndIf(bool isLast) => isLast ? FrameFlags.EndStream : FrameFlags.None;
        _headers.Write(_block, exchange);
        Write(FrameType.Headers, FrameFlags.EndHeaders | EndIf(body.IsEmpty), exchange.Stream, _block.Written);
        _block.Release();
        while (Math.Min(body.Length, FrameBytesMax) is > 0 and int length)
        {
            Write(FrameType.Data, EndIf(length == body.Length), exchange.Stream, body[..length]);
            body = body[length..];
        }
    }

    private async Task ReadAsync(Stream transport)
    {
        _transport = transport;
        PooledBuffer input = new();
        for (int count = -1; count != 0 && !_isClosing;)
        {
            Flush();

            // After a zero-byte read, a quiet connection holds no buffer.
            count = await transport.ReadAsync(Memory<byte>.Empty);
            count += await transport.ReadAsync(input.GetMemory(2 * FrameBytesMax));
            input.Advance(count);
            input.KeepLast(TakeFrames(input.Written));
        }
    }

    /// <returns>The length of the incomplete frame at the end.</returns>
    private int TakeFrames(ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            _isSilent = false;
            while (FrameHeader.TryRead(bytes, out FrameHeader frame)
                && FrameHeader.Bytes + frame.Length is var end && end <= bytes.Length)
            {
                Take(frame, bytes[FrameHeader.Bytes..end]);
                bytes = bytes[end..];
            }

            return bytes.Length;
        }
    }

    private void Take(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        _isClosing |= frame.Type == FrameType.GoAway;
        if (frame is { Type: FrameType.Settings or FrameType.Ping, Flags: FrameFlags.None })
        {
            Write(frame.Type, FrameFlags.Ack, 0, frame.Type == FrameType.Ping ? payload : []);
        }

        if (frame.Type == FrameType.Data && (_unacknowledgedBytes += frame.Length) > WindowBytes / 2)
        {
            Write(FrameType.WindowUpdate, 0, Interlocked.Exchange(ref _unacknowledgedBytes, 0));
        }

        if (_open.TryGetValue(frame.Stream, out Exchange? exchange))
        {
            Deliver(exchange, frame, payload);
        }
    }

    private void Deliver(Exchange exchange, FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        if (frame.Type == FrameType.Headers && exchange.Code == 0)
        {
            exchange.Code = HeaderCodec.ReadStatus(payload);
            exchange.Progress?.Invoke(exchange);
        }
        else if (frame.Type == FrameType.Data && !payload.IsEmpty)
        {
            payload.CopyTo(exchange.Body.GetSpan(payload.Length));
            exchange.Body.Advance(payload.Length);
            exchange.Progress?.Invoke(exchange);
        }

        if (frame.EndsStream || frame.Type == FrameType.ResetStream)
        {
            End(exchange, frame.EndsStream ? null : "the server reset the stream");
        }
    }

    private void End(Exchange exchange, string? error)
    {
        if (_open.Remove(exchange.Stream))
        {
            exchange.End(error);
        }
    }

    private void PingIfSilent()
    {
        lock (_lock)
        {
            if (Interlocked.Exchange(ref _isSilent, true))
            {
                Write(FrameType.Ping, FrameFlags.None, 0, stackalloc byte[8]);
            }
        }

        Flush();
    }

    private void Write(FrameType type, int stream, int number)
    {
        Span<byte> payload = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(payload, number);
        Write(type, FrameFlags.None, stream, payload);
    }

    private void Write(FrameType type, FrameFlags flags, int stream, ReadOnlySpan<byte> payload)
    {
        new FrameHeader(payload.Length, type, flags, stream).Write(_ready.GetSpan(FrameHeader.Bytes + payload.Length));
        _ready.Advance(FrameHeader.Bytes);
        _ready.Write(payload);
    }

    private void Flush()
    {
        if (TakeReady(isSender: false))
        {
            _ = SendAllAsync(_transport!);
        }
    }

    /// <summary>True if the caller is to send, and call again.</summary>
    private bool TakeReady(bool isSender)
    {
        lock (_lock)
        {
            if (_transport is null || (_isSending && !isSender))
            {
                return false;
            }

            _sending.Release();
            (_sending, _ready) = (_ready, _sending);
            return _isSending = _sending.Length > 0;
        }
    }

    private async Task SendAllAsync(Stream transport)
    {
        try
        {
            do
            {
                await transport.WriteAsync(_sending.WrittenMemory);
            }
            while (TakeReady(isSender: true));
        }
        catch (Exception error) when (IsNetworkError(error))
        {
            Close(error.Message);
        }
    }
}
