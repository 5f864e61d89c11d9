using System.Net;
using Keelson.ApiServer.Access;
using Keelson.NodeAgent;

namespace Keelson.Cli.ControlPlane;

/// <summary>A node's port, which takes certificates and tokens.</summary>
internal static class NodePort
{
    public static NodeServerOptions At(IPEndPoint listen, NodeCertificates certificates) =>
        new(listen, certificates.Serve())
        {
            Identify = shown => certificates.Identify(shown) is var (user, groups)
                ? new NodeCaller(user, groups) : null,
        };
}
