using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;

namespace Keelson.Rpc.Server;

/// <summary>Creates Unix sockets that only their owner may use.</summary>
internal static class UnixSocket
{
    /// <summary>ENXIO on Linux.</summary>
    private const int NoSuchDevice = 6;

    /// <summary>
    /// Binds a socket. The file mode is set before the server listens, so that nobody else can connect in between.
    /// </summary>
    /// <returns>The socket, and what closes it.</returns>
    public static (Socket Socket, Action Close) Listen(UnixDomainSocketEndPoint endPoint)
    {
        string path = endPoint.ToString()!;
        RemoveStale(path, endPoint);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new OpaqueEndPoint(endPoint));
            DateTime mark = Claim(path);
            socket.Listen(Listeners.Backlog);
            return (socket, () => Close(socket, path, mark));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Restricts the file to its owner. Returns a timestamp that tells it from later files at this path, being finer
    /// than the kernel's ticks.
    /// </summary>
    private static DateTime Claim(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
        }

        return File.GetLastWriteTimeUtc(path);
    }

    /// <summary>
    /// Deletes the file before closing the socket: once nothing listens on it, a successor may put its own file there.
    /// The timestamp is checked because a successor may also have done so after the directory was cleared.
    /// </summary>
    private static void Close(Socket socket, string path, DateTime mark)
    {
        try
        {
            if (File.GetLastWriteTimeUtc(path) == mark)
            {
                File.Delete(path);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The next server removes the socket's file.
        }

        socket.Dispose();
    }

    /// <summary>A killed process leaves its socket file behind. It is removed if nothing listens on it.</summary>
    public static void RemoveStale(string path, EndPoint endPoint)
    {
        if (!File.Exists(path) || !IsSocket(path))
        {
            return;
        }

        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(endPoint);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionRefused)
        {
            File.Delete(path);
        }
    }

    /// <summary>
    /// Opening a socket as a file fails with ENXIO (open(2)). Other failures prove nothing: a file may be locked.
    /// Connections to any file are refused, like those to a stale socket.
    /// </summary>
    private static bool IsSocket(string path)
    {
        try
        {
            // Opening a pipe only for reading would wait for a writer.
            using var handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            return false;
        }
        catch (IOException exception)
        {
            return exception.HResult == NoSuchDevice || !OperatingSystem.IsLinux();
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }
}
