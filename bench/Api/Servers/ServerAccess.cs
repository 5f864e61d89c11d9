using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Bench.Api.Clients;

namespace Keelson.Bench.Api.Servers;

/// <summary>Address, authority and credentials from a server's <c>admin.kubeconfig</c>.</summary>
internal sealed class ServerAccess : IDisposable
{
    private readonly X509Certificate2 _authority;
    private readonly X509Certificate2 _administrator;

    public ServerAccess(string kubeconfig)
    {
        string[] lines = File.ReadAllLines(kubeconfig);
        Address = new Uri(Find(lines, "server"));
        _authority = X509Certificate2.CreateFromPem(Decode(lines, "certificate-authority-data"));
        _administrator = X509Certificate2.CreateFromPem(
            Decode(lines, "client-certificate-data"), Decode(lines, "client-key-data"));
    }

    public Uri Address { get; }

    /// <summary>As an administrator, who is not subject to the policy; not for measurements.</summary>
    public ApiConnection ConnectAdministrator()
    {
        SslClientAuthenticationOptions tls = MakeTls();
        tls.ClientCertificateContext = SslStreamCertificateContext.Create(_administrator, null, offline: true);
        return new ApiConnection(Address, tls, token: null);
    }

    /// <summary>As a user whose requests the policy allows.</summary>
    public ApiConnection Connect() => new(Address, MakeTls(), ApiServerPlan.Token);

    public void Dispose()
    {
        _authority.Dispose();
        _administrator.Dispose();
    }

    private static string Decode(string[] lines, string name) =>
        Encoding.ASCII.GetString(Convert.FromBase64String(Find(lines, name)));

    private static string Find(string[] lines, string name)
    {
        string line = lines.First(line => line.TrimStart().StartsWith($"{name}:", StringComparison.Ordinal));
        return line[(line.IndexOf(':', StringComparison.Ordinal) + 1)..].Trim();
    }

    private SslClientAuthenticationOptions MakeTls() => new()
    {
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _authority },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };
}
