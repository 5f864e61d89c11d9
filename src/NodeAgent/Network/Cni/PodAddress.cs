using System.Net;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>An address of a pod, and the one by which the pod knows its node.</summary>
internal sealed record PodAddress(IPAddress Address, IPAddress Gateway);
