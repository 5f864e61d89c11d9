using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Keelson.Base.Tasks;
using Keelson.Rpc.Server.Connections;
using Keelson.Rpc.Server.Headers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// The server's side of an HTTP/2 connection (RFC 9113): reads frames, runs the requests, and knows what the client may
/// still send. Brief requests run on the thread that has read them, and their responses leave together.
/// </summary>
internal sealed partial class Http2Connection
{
    private readonly Func<Http2Connection, Http2Stream> _create;
    private readonly IncomingFrames _incoming;
    private readonly List<Http2Stream> _begun = [];
    private readonly Stack<Http2Stream> _free = new();
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ReceiveWindow _received;

    /// <summary>
    /// The running requests, including those whose streams the client has reset, plus one for the connection.
    /// </summary>
    private int _running = 1;

    private int _isClosed;
    private volatile bool _isClosing;

    public Http2Connection(
        ConnectionContext connection,
        Stream transport,
        HttpServerOptions options,
        Func<Http2Connection, Http2Stream> create)
    {
        Features = connection.Features;
        _incoming = new IncomingFrames(transport, options.Requests);
        _create = create;
        Options = options;
        Memory = (ConnectionMemory)connection.Features.GetRequiredFeature<IMemoryPoolFeature>();
        Sender = new FrameSender(transport, options.ResponseHeaderEncoding ?? Encoding.Latin1)
        {
            Emptied = CloseIfIdle,
            JoinsGroups = options.HasBriefCalls,
        };
        _trailers = new RequestHead { BytesMax = options.HeaderBytesMax };
        _received = new ReceiveWindow(options.ConnectionWindowBytes);
        if (connection.RemoteEndPoint is IPEndPoint remote && connection.LocalEndPoint is IPEndPoint local)
        {
            Features.Set<IHttpConnectionFeature>(new HttpConnectionFeature
            {
                ConnectionId = connection.ConnectionId,
                RemoteIpAddress = remote.Address,
                RemotePort = remote.Port,
                LocalIpAddress = local.Address,
                LocalPort = local.Port,
            });
        }
    }

    /// <summary>What is known of the connection itself.</summary>
    public IFeatureCollection Features { get; }

    public HttpServerOptions Options { get; }

    public ConnectionMemory Memory { get; }

    public FrameSender Sender { get; }

    /// <summary>Streams that are kept for later requests. Only brief calls notice the cost of a new one.</summary>
    private int FreeStreamsMax => Options.HasBriefCalls ? 32 : 2;

    /// <summary>Serves the connection until it ends.</summary>
    /// <param name="first">Bytes that were read already.</param>
    public async Task RunAsync(ReadOnlyMemory<byte> first)
    {
        CancellationToken closing =
            Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        await using var keepAlive = new KeepAliveTimer(Options, Sender, StopReading);
        await using CancellationTokenRegistration registration = closing.UnsafeRegister(
            static connection => ((Http2Connection)connection!).BeginClosing(), this);
        try
        {
            if (await _incoming.ReadPrefaceAsync(first))
            {
                SendSettings();
                await ReadFramesAsync(keepAlive);
            }
        }
        catch (Http2Exception exception)
        {
            await FailAsync(exception.Error);
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            // The client has left, or the server has aborted the connection.
        }

        // Leave the socket thread: ending the calls may take too long for it.
        await Task.Yield();
        await EndAsync();
    }

    /// <summary>Called when a call has read this many bytes of a stream's body.</summary>
    public void Read(Http2Stream stream, int count)
    {
        Read(count);
        if (!stream.Body.IsComplete && stream.Received.Read(count) is > 0 and int more)
        {
            Sender.WriteNumber(FrameType.WindowUpdate, stream.Id, more);
        }
    }

    /// <summary>A request has ended, and its application uses the stream no longer.</summary>
    public void Finish(Http2Stream stream)
    {
        if (!stream.IsClosed)
        {
            Sender.Reset(stream, Http2Error.Internal);
        }

        // Release the buffers now, because the stream may never be reused.
        Read(stream.Body.Close());
        stream.Response.Blocks.Clear();
        Keep(stream);
        Leave();
    }

    private void SendSettings()
    {
        Span<byte> settings = stackalloc byte[3 * SettingBytes];
        Write(settings, SettingName.ConcurrentStreamsMax, Options.StreamsPerConnectionMax);
        Write(settings[SettingBytes..], SettingName.InitialWindow, Options.StreamWindowBytes);
        Write(settings[(2 * SettingBytes)..], SettingName.HeaderBytesMax, Options.HeaderBytesMax);
        Sender.Write(FrameType.Settings, FrameFlags.None, 0, settings);
        Sender.WriteNumber(FrameType.WindowUpdate, 0, Options.ConnectionWindowBytes - ushort.MaxValue);

        static void Write(Span<byte> target, SettingName name, int value)
        {
            BinaryPrimitives.WriteInt16BigEndian(target, (short)name);
            BinaryPrimitives.WriteInt32BigEndian(target[sizeof(short)..], value);
        }
    }

    private async Task ReadFramesAsync(KeepAliveTimer keepAlive)
    {
        await using var acknowledgements = new AcknowledgementTimer(Sender, Options.Time);
        do
        {
            Sender.Hold();
            try
            {
                while (_incoming.TryTake(out FrameHeader frame, out ReadOnlySpan<byte> payload))
                {
                    Take(frame, payload);
                }

                RunBegun();
            }
            finally
            {
                if (Sender.Release())
                {
                    acknowledgements.Start();
                }
            }

            Require(!Sender.IsFlooded, Http2Error.EnhanceYourCalm);
            keepAlive.MarkActive();
        }
        while (await _incoming.ReadAsync());
    }

    /// <summary>Runs the requests of the last read. DATA frames in the same read are in their bodies by now.</summary>
    private void RunBegun()
    {
        foreach (Http2Stream stream in _begun)
        {
            if (stream.IsBrief)
            {
                stream.IsReadInline = true;
                Sender.ExpectResponse(stream);
                stream.Execute();
            }
            else if (!Options.UsesSpareSocketThreads || !PolledStream.TryDefer(stream))
            {
                ThreadPool.UnsafeQueueUserWorkItem(stream, preferLocal: false);
            }
        }

        _begun.Clear();
    }

    private Http2Stream Rent(int id)
    {
        Http2Stream? stream;
        lock (_free)
        {
            _free.TryPop(out stream);
        }

        if (stream is null or { IsQueued: true })
        {
            stream = _create(this);
        }

        stream.Prepare(id);
        return stream;
    }

    /// <summary>Keeps a stream that nobody uses any more for a later request.</summary>
    private void Keep(Http2Stream stream)
    {
        stream.FreeHead();
        lock (_free)
        {
            if (_free.Count < FreeStreamsMax)
            {
                _free.Push(stream);
            }
        }
    }

    /// <summary>Returns this many bytes to the connection's receive window, whether read or discarded.</summary>
    private void Read(int count)
    {
        if (_received.Read(count) is > 0 and int more)
        {
            Sender.WriteNumber(FrameType.WindowUpdate, 0, more);
        }
    }

    private void BeginClosing()
    {
        _isClosing = true;
        // The client opens no new streams once it has read this; those in flight are still answered.
        SendGoAway(Http2Error.None, int.MaxValue);
        Sender.ReportIfEmpty();
    }

    private void CloseIfIdle()
    {
        if (_isClosing && Interlocked.Exchange(ref _isClosed, 1) == 0)
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                static connection => _ = connection.CloseAsync(), this, preferLocal: false);
        }
    }

    private async Task CloseAsync()
    {
        SendGoAway(Http2Error.None);
        await Sender.DrainAsync();
        // Let the client close first: .NET's drops a status that it has already received if the connection ends before
        // it has finished its own side of the stream.
        await _finished.Task.WaitAtMost(RetryDelays.UntilOthersAct, Options.Time);
        StopReading();
    }

    /// <summary>Sends the error to the client, and waits up to a second for it to be written.</summary>
    private async Task FailAsync(Http2Error error)
    {
        SendGoAway(error);
        await Sender.DrainAsync().WaitAtMost(TimeSpan.FromSeconds(1), Options.Time);
    }

    /// <summary>Ends the read that waits for the client.</summary>
    private void StopReading()
    {
        try
        {
            Features.GetRequiredFeature<IConnectionSocketFeature>().Socket.Shutdown(SocketShutdown.Receive);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection is already closed.
        }
    }

    private void SendGoAway(Http2Error error, int? lastStream = null)
    {
        Span<byte> payload = stackalloc byte[2 * sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(payload, lastStream ?? _lastStream);
        BinaryPrimitives.WriteInt32BigEndian(payload[sizeof(int)..], (int)error);
        Sender.Write(FrameType.GoAway, FrameFlags.None, 0, payload);
    }

    private async Task EndAsync()
    {
        _incoming.End();
        _headersShare?.End();
        foreach (Http2Stream stream in Sender.RemoveAll())
        {
            stream.Abort();
        }

        // Requests that arrived in the same read as a protocol violation were never run.
        _begun.ForEach(Finish);
        Leave();
        await _finished.Task;
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            _finished.SetResult();
        }
    }
}
