namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>A network interface. Its hardware address is in hexadecimal digits.</summary>
internal sealed record Link(int Index, string Name, int Mtu, bool IsUp, string Mac)
{
    /// <summary>Null for other kinds of links.</summary>
    public VxlanSettings? Vxlan { get; init; }
}
