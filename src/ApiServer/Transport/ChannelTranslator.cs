using System.Net.WebSockets;

namespace Keelson.ApiServer.Transport;

/// <summary>
/// Connects a client's WebSocket with a program in a container. Container runtimes do not know the version of the
/// protocol in which a client can close the program's input, so the node is asked in SPDY, which can (apiserver,
/// pkg/util/proxy/streamtranslator.go). The first byte of each message names its channel.
/// </summary>
internal sealed class ChannelTranslator(WebSocket socket, ExecStreams wanted)
{
    public const string Protocol = "v5.channel.k8s.io";

    private const string NodeProtocol = "v4.channel.k8s.io";
    private const int StatusBytesMax = 64 * 1024;

    private const byte Input = 0;
    private const byte Output = 1;
    private const byte Errors = 2;
    private const byte Status = 3;
    private const byte Resize = 4;

    /// <summary>The second byte of such a message names a channel that the client closes.</summary>
    private const byte Close = 255;

    /// <summary>Indexed by channel.</summary>
    private static readonly string[] StreamTypes = ["stdin", "stdout", "stderr", "error", "resize"];

    /// <summary>The ids of the streams to the node, by channel; 0 for those that are not wanted.</summary>
    private readonly int[] _streams = new int[StreamTypes.Length];

    /// <summary>Completes when the node has accepted all streams; with null if it never will.</summary>
    private readonly TaskCompletionSource<SpdyClient?> _node = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private byte _receiving;

    public Task RunAsync(Backend backend, CancellationToken cancellation) =>
        WebSocketSession.RunAsync(socket, token => SendAllAsync(backend, token), TakeAsync, cancellation);

    private async Task SendAllAsync(Backend backend, CancellationToken cancellation)
    {
        // Clients wait for a first message to learn that the connection is established.
        await SendAsync(wanted.HasOutput ? Output : wanted.HasErrors ? Errors : Status, default, cancellation);
        byte[] status;
        try
        {
            using HttpResponseMessage response = await backend.UpgradeToSpdyAsync([NodeProtocol], cancellation);
            status = Backend.IsUpgraded(response)
                ? ExecStatus.OfNode(await RelayAsync(response, cancellation))
                : ExecStatus.OfFailure(
                    $"unable to upgrade connection: {(await Backend.ReadRefusalAsync(response, cancellation)).Trim()}");
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            status = ExecStatus.OfFailure($"error sending request: {exception.Message}");
        }

        _node.TrySetResult(null);
        await SendAsync(Status, status, cancellation);
    }

    /// <summary>Passes the program's output on until it ends, and returns what the node says about the end.</summary>
    private async Task<byte[]> RelayAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        var node = new SpdyClient(await response.Content.ReadAsStreamAsync(cancellation));
        await OpenAsync(node, cancellation);
        HashSet<int> unaccepted = [.. _streams.Where(static stream => stream != 0)];
        HashSet<int> open = [.. unaccepted.Except([_streams[Input], _streams[Resize]])];
        using var status = new MemoryStream();
        while (open.Count > 0 && await node.ReadAsync(cancellation) is { } frame)
        {
            if (unaccepted.Remove(frame.Stream) && unaccepted.Count == 0)
            {
                _node.TrySetResult(node);
            }

            int channel = Array.IndexOf(_streams, frame.Stream);
            if (channel == Status && status.Length < StatusBytesMax)
            {
                await status.WriteAsync(frame.Data, cancellation);
                // The status follows all output. A runtime may never close its streams while it has unread input.
                if (ExecStatus.IsComplete(status.ToArray()))
                {
                    break;
                }
            }
            else if (channel is Output or Errors && !frame.Data.IsEmpty)
            {
                await SendAsync((byte)channel, frame.Data, cancellation);
            }

            if (frame.IsLast)
            {
                open.Remove(frame.Stream);
            }
        }

        return status.ToArray();
    }

    private async Task OpenAsync(SpdyClient node, CancellationToken cancellation)
    {
        (byte Channel, bool IsWanted)[] channels =
        [
            (Status, true), (Input, wanted.HasInput), (Output, wanted.HasOutput), (Errors, wanted.HasErrors),
            (Resize, wanted.HasTerminal),
        ];
        foreach ((byte channel, _) in channels.Where(static channel => channel.IsWanted))
        {
            _streams[channel] = await node.OpenAsync("streamtype", StreamTypes[channel], cancellation);
        }
    }

    private Task SendAsync(byte channel, ReadOnlyMemory<byte> data, CancellationToken cancellation) =>
        WebSocketSession.SendAsync(socket, (byte[])[channel, .. data.Span], cancellation);

    private async Task TakeAsync(ReadOnlyMemory<byte> piece, bool isFirst, CancellationToken cancellation)
    {
        if (isFirst)
        {
            _receiving = piece.Span[0];
            piece = piece[1..];
        }

        if (piece.IsEmpty || await _node.Task.WaitAsync(cancellation) is not { } node)
        {
            return;
        }

        byte channel = _receiving == Close ? piece.Span[0] : _receiving;
        if (channel is Input or Resize && _streams[channel] is not 0 and var stream)
        {
            if (_receiving == Close)
            {
                await node.EndAsync(stream, cancellation);
            }
            else
            {
                await node.SendAsync(stream, piece, cancellation);
            }
        }
    }
}
