using System.Net;
using System.Net.Sockets;

namespace Keelson.Base.Net;

/// <summary>
/// Hides the endpoint's type. When a socket bound directly to a <see cref="UnixDomainSocketEndPoint"/> is closed, .NET
/// deletes whatever file has its path by then (10.0, Socket.Dispose).
/// </summary>
internal sealed class OpaqueEndPoint(UnixDomainSocketEndPoint path) : EndPoint
{
    public override AddressFamily AddressFamily => AddressFamily.Unix;

    public override SocketAddress Serialize() => path.Serialize();

    public override EndPoint Create(SocketAddress socketAddress) => path.Create(socketAddress);
}
