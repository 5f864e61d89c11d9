using System.Net;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>A TCP port of a Service, as this node forwards it to pods in the pod network.</summary>
internal sealed record PodService(IPEndPoint Address, IReadOnlyList<IPEndPoint> Backends);
