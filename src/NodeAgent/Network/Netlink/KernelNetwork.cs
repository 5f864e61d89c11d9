namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>The tables of the network namespace of the thread that creates this object.</summary>
internal sealed class KernelNetwork : IDisposable
{
    private readonly NetlinkSocket _socket = NetlinkSocket.ForRouting();

    public LinkTable Links => new(_socket);

    public AddressTable Addresses => new(_socket);

    public RouteTable Routes => new(_socket);

    public NeighbourTable Neighbours => new(_socket);

    public void Dispose() => _socket.Dispose();
}
