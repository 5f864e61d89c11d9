using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Keelson.Bench.Api.Clients;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Api.Servers;

/// <summary>Makes connections to a running API server.</summary>
internal sealed class ServerAccess(ServerProcess server) : IDisposable
{
    private readonly X509Certificate2 _authority =
        X509CertificateLoader.LoadCertificateFromFile(ApiServerPlan.AuthorityOf(server.Folder));

    public Uri Address { get; } = new($"https://{server.Client}");

    /// <summary>As an administrator, who is not subject to the policy; not for measurements.</summary>
    public ApiConnection ConnectAdministrator() => new(Address, MakeTls(), ApiServerPlan.Administrator);

    /// <summary>As a user whose requests the policy allows.</summary>
    public ApiConnection Connect() => new(Address, MakeTls(), ApiServerPlan.Token);

    public void Dispose() => _authority.Dispose();

    public SslClientAuthenticationOptions MakeTls() => new()
    {
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _authority },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };
}
