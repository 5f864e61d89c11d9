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
    /// Maps a client certificate to its user; returns null for an unknown one. The API server authorizes callers and
    /// authenticates tokens. If this is not set, every client may do everything, so <see cref="Tls"/> must accept only
    /// the API server's certificate.
    /// </summary>
    public Func<X509Certificate2, NodeCaller?>? Identify { get; init; }

    /// <summary>
    /// The certificate's fingerprint, by which the API server recognises the node; empty if it knows the certificate's
    /// CA.
    /// </summary>
    public string Fingerprint { get; init; } = "";

    /// <summary>The fingerprint of a certificate that may be renewed; called at each heartbeat.</summary>
    public Func<string>? CurrentFingerprint { get; init; }

    /// <summary>Responds to a master's request for a path below /keelson, with null for an unknown one.</summary>
    internal Func<string, CancellationToken, Task<byte[]?>>? RespondAsMachine { get; init; }

    /// <summary>The same for orders, which count only on a master's own connection: never through a proxy.</summary>
    internal Func<string, Task<byte[]?>>? ObeyMaster { get; init; }
}
