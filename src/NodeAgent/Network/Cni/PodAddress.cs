using System.Net;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>An address of a pod, and the gateway address at which the pod reaches its node.</summary>
internal sealed record PodAddress(IPAddress Address, IPAddress Gateway);
