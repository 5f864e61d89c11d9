using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.NodeAgent;

/// <summary>Where the API server can ask a node for logs, programs and ports.</summary>
/// <param name="Listen">Port 0 chooses a free one.</param>
/// <param name="Tls">For each connection.</param>
public sealed record NodeServerOptions(IPEndPoint Listen, Func<SslServerAuthenticationOptions> Tls)
{
    /// <summary>
    /// Whose certificate a caller shows; null for an unknown one. The API server is asked what callers may do, and who
    /// has sent a token. Without it every client may do everything: then <see cref="Tls"/> must accept the API server's
    /// certificate only.
    /// </summary>
    public Func<X509Certificate2, NodeCaller?>? Identify { get; init; }

    /// <summary>
    /// The certificate's, by which the API server recognises the node; empty if it knows the certificate's authority.
    /// </summary>
    public string Fingerprint { get; init; } = "";

    /// <summary>The same for a certificate that may be renewed; asked at each heartbeat.</summary>
    public Func<string>? CurrentFingerprint { get; init; }
}
