using System.Net.Sockets;

namespace Keelson.Base.Net;

/// <summary>
/// Connects to a Unix socket, with Go's errors. Those of .NET mislead: a missing file is "Cannot assign requested
/// address" (dotnet/runtime, SocketErrorPal.Unix.cs), and its HTTP client adds the host of the URL, not the path.
/// </summary>
internal static class UnixDialer
{
    /// <exception cref="IOException">The connection failed; the HResult is a <see cref="SocketError"/>.</exception>
    public static ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellation) =>
        ConnectAsync(path, path, cancellation);

    /// <param name="name">What errors call the socket.</param>
    public static async ValueTask<Stream> ConnectAsync(string path, string name, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException exception)
        {
            socket.Dispose();
            // No inner exception: callers show the innermost message.
            throw new IOException(
                $"dial unix {name.Replace('\0', '@')}: connect: {ReasonOf(exception)}", (int)exception.SocketErrorCode);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static string ReasonOf(SocketException exception) => exception.SocketErrorCode switch
    {
        SocketError.AddressNotAvailable => "no such file or directory",
        SocketError.ConnectionRefused => "connection refused",
        SocketError.AccessDenied => "permission denied",
        _ => exception.Message,
    };
}
