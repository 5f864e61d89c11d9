using System.Net;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>What is fixed when a vxlan link is made.</summary>
internal sealed record VxlanSettings(int Vni, int Port, IPAddress Local);
