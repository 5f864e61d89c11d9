using System.Net.Sockets;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// Keeps two processes from writing one table. It is a socket with an abstract name, which like the table belongs to
/// the network namespace, and which ends with its process (unix(7)).
/// </summary>
internal sealed class TableLock : IDisposable
{
    private Socket? _socket;

    public bool IsHeld => _socket is not null;

    /// <summary>Does nothing if the lock is held already.</summary>
    /// <exception cref="IOException">Another process has the lock.</exception>
    public void Take()
    {
        if (IsHeld)
        {
            return;
        }

        _socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            _socket.Bind(new UnixDomainSocketEndPoint("\0keelson-rules"));
        }
        catch (SocketException exception)
        {
            Dispose();
            throw new IOException("another keelson writes this machine's rules; stop one of them", exception);
        }
    }

    public void Dispose() => Interlocked.Exchange(ref _socket, null)?.Dispose();
}
