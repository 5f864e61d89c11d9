using System.Net.Security;
using System.Security.Authentication;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Certificates;

/// <summary>The versions and cipher suites that a server accepts and offers.</summary>
/// <param name="Suites">Null for those of the platform.</param>
internal sealed record TlsLimits(SslProtocols Versions, CipherSuitesPolicy? Suites)
{
    public static TlsLimits Of(StoreServerOptions options) => new(
        TlsVersions.Read(options.TlsMinVersion, options.TlsMaxVersion),
        CipherSuiteNames.PolicyOf(options.CipherSuites));
}
