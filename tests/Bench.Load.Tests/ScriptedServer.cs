using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Load.Tests;

/// <summary>An HTTP/2 server that gives every request of one connection the same response.</summary>
internal sealed class ScriptedServer : IDisposable
{
    private const int PrefaceBytes = 24;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Func<int, byte[]> _response;
    private readonly Thread _thread;

    /// <param name="response">The frames that answer a stream.</param>
    public ScriptedServer(Func<int, byte[]> response)
    {
        _response = response;
        _listener.Start();
        _thread = new Thread(Serve);
        _thread.Start();
    }

    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    /// <summary>Pings of the client; none is acknowledged. Read it after <see cref="Dispose"/>.</summary>
    public int Pings { get; private set; }

    /// <summary>A message without bytes, which ends the stream.</summary>
    public static byte[] EmptyReply(int stream) => Frame(FrameType.Data, FrameFlags.EndStream, stream, new byte[5]);

    /// <summary>A response with HTTP status 200 and these fields, in one frame or split into three.</summary>
    public static byte[] Headers(int stream, bool inPieces, params (string Name, string Value)[] fields)
    {
        List<byte> block = [0x88];
        foreach ((string name, string value) in fields)
        {
            block.AddRange([0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name)]);
            block.AddRange([(byte)value.Length, .. Encoding.ASCII.GetBytes(value)]);
        }

        byte[] whole = [.. block];
        return inPieces
            ?
            [
                .. Frame(FrameType.Headers, FrameFlags.EndStream, stream, whole[..3]),
                .. Frame(FrameType.Continuation, FrameFlags.None, stream, whole[3..40]),
                .. Frame(FrameType.Continuation, FrameFlags.EndHeaders, stream, whole[40..]),
            ]
            : Frame(FrameType.Headers, FrameFlags.EndStream | FrameFlags.EndHeaders, stream, whole);
    }

    public static byte[] Reset(int stream, int error)
    {
        var payload = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(payload, error);
        return Frame(FrameType.ResetStream, FrameFlags.None, stream, payload);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _thread.Join();
    }

    private static byte[] Frame(FrameType type, FrameFlags flags, int stream, byte[] payload)
    {
        var frame = new byte[FrameHeader.Bytes + payload.Length];
        new FrameHeader(payload.Length, type, flags, stream).Write(frame);
        payload.CopyTo(frame, FrameHeader.Bytes);
        return frame;
    }

    private void Serve()
    {
        try
        {
            using Socket socket = _listener.AcceptSocket();
            using var stream = new NetworkStream(socket);
            stream.Write(Frame(FrameType.Settings, FrameFlags.None, 0, []));
            stream.ReadExactly(new byte[PrefaceBytes]);
            var bytes = new byte[FrameHeader.Bytes];
            while (true)
            {
                stream.ReadExactly(bytes);
                FrameHeader.TryRead(bytes, out FrameHeader header);
                stream.ReadExactly(new byte[header.Length]);
                Pings += header.Type == FrameType.Ping ? 1 : 0;
                if (header.EndsStream && header.Stream != 0)
                {
                    stream.Write(_response(header.Stream));
                }
            }
        }
        catch (Exception exception) when (exception is IOException or SocketException or InvalidOperationException)
        {
            // The client has disconnected or never connected, or the test has ended before this thread began.
        }
    }
}
