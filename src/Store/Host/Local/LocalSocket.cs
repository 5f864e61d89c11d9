using System.Net.Sockets;
using System.Runtime.Versioning;
using Keelson.Base.Net;

namespace Keelson.Store.Host.Local;

/// <summary>The endpoint on Linux and macOS: a Unix socket, in a folder that only its owner can enter.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class LocalSocket : ILocalEndpoint
{
    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    public LocalSocket(string path)
    {
        try
        {
            using var address = new ShortSocketPath(path);
            _socket.Bind(new OpaqueEndPoint(new UnixDomainSocketEndPoint(address.Text)));
            // This still protects it if somebody opens all folders of the store for reading.
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            _socket.Listen();
        }
        catch
        {
            _socket.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="LocalFolder.ConnectAsync"/>
    public static async ValueTask<Stream?> ConnectAsync(string path, CancellationToken cancellation)
    {
        try
        {
            // Unlike File.Exists, this tells a missing file from a folder that may not be entered.
            _ = File.GetAttributes(path);
            using var address = new ShortSocketPath(path);
            return await UnixDialer.ConnectAsync(address.Text, path, cancellation);
        }
        catch (IOException exception) when ((SocketError)exception.HResult == SocketError.AccessDenied)
        {
            throw new UnauthorizedAccessException(exception.Message, exception);
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException
            || (SocketError)exception.HResult
                is SocketError.ConnectionRefused or SocketError.AddressNotAvailable or SocketError.NotSocket)
        {
            // The program has closed the store, or was killed and has left the file.
            return null;
        }
    }

    public async ValueTask<Stream> AcceptAsync(CancellationToken cancellation) =>
        new NetworkStream(await _socket.AcceptAsync(cancellation), ownsSocket: true);

    public void Dispose() => _socket.Dispose();
}
