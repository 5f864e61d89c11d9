using System.Net;
using Keelson.ApiServer.Access;
using Keelson.NodeAgent;

namespace Keelson.Hosting.Nodes;

/// <summary>A node's port, which takes certificates and tokens.</summary>
internal static class KubeletEndpoint
{
    /// <summary>The kubelet's (kubernetes, pkg/cluster/ports/ports.go).</summary>
    public const int DefaultPort = 10250;

    public static NodeServerOptions At(IPEndPoint listen, NodeCertificates certificates) =>
        new(listen, certificates.Serve())
        {
            Identify = shown => certificates.Identify(shown) is var (user, groups)
                ? new NodeCaller(user, groups) : null,
        };
}
