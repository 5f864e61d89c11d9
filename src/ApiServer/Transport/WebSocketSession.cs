using System.Net.WebSockets;
using Keelson.Rpc.Server;

namespace Keelson.ApiServer.Transport;

/// <summary>Runs the two directions of a client's WebSocket, and ends them in order.</summary>
internal static class WebSocketSession
{
    public const int BlockBytes = 32 * 1024;

    /// <summary>How long a client has to read the rest and to close its side.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns when all is sent, or when the client has left.</summary>
    /// <param name="send">Sends all that the client is to get.</param>
    /// <param name="take">Gets the pieces of the client's messages, and whether a piece begins a message.</param>
    public static async Task RunAsync(
        WebSocket socket,
        Func<CancellationToken, Task> send,
        Func<ReadOnlyMemory<byte>, bool, CancellationToken, Task> take,
        CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task sending = UntilBrokenAsync(send(ending.Token));
        Task receiving = UntilBrokenAsync(ReceiveAsync(socket, take, ending.Token));
        await Task.WhenAny(sending, receiving);
        await WebSocketHandshake.CloseAsync(socket);
        // A connection that is closed with unread input is reset, and the client would lose the end of the output.
        ending.CancelAfter(receiving.IsCompleted ? TimeSpan.Zero : CloseTimeout);
        await Task.WhenAll(sending, receiving);
    }

    public static Task SendAsync(WebSocket socket, ReadOnlyMemory<byte> message, CancellationToken cancellation) =>
        socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, cancellation).AsTask();

    private static async Task ReceiveAsync(
        WebSocket socket,
        Func<ReadOnlyMemory<byte>, bool, CancellationToken, Task> take,
        CancellationToken cancellation)
    {
        byte[] block = new byte[BlockBytes];
        bool isFirst = true;
        bool isWanted = true;
        while (await socket.ReceiveAsync(block.AsMemory(), cancellation)
            is { MessageType: not WebSocketMessageType.Close } read)
        {
            try
            {
                if (isWanted && read.Count > 0)
                {
                    await take(block.AsMemory(0, read.Count), isFirst, cancellation);
                }
            }
            catch (Exception exception) when (exception is IOException or ObjectDisposedException)
            {
                // A program may end without reading its input. What it wrote is still on its way.
                isWanted = false;
            }

            isFirst = read.EndOfMessage || (isFirst && read.Count == 0);
        }
    }

    private static async Task UntilBrokenAsync(Task direction)
    {
        try
        {
            await direction;
        }
        catch (Exception exception) when (exception is WebSocketException or IOException or OperationCanceledException)
        {
            // One side has left, which ends the other.
        }
    }
}
