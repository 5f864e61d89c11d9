using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Controllers.Certificates;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Nodes request certificates, and secrets request tokens. Each gets one and keeps it, nothing is signed without
/// approval, and a bootstrap token is deleted when it has expired, not before.
/// </summary>
internal sealed class CredentialScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string NamespaceName = "keys";
    private const int Rounds = 4;

    private static readonly ECDsa NodeKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public static RSA TokenKey { get; } = RSA.Create(2048);

    public static SigningAuthorities Signers { get; } = CreateSigners();

    public async Task RunAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = { Name = NamespaceName } });
        for (int round = 0; round < Rounds; round++)
        {
            await user.PauseAsync(60);
            await user.Client.CreateAsync(RequestOf($"node-{round}", "kube-apiserver-client-kubelet"));
            await user.Client.CreateAsync(RequestOf($"unapproved-{round}", "kube-apiserver-client"));
            ServiceAccount account =
                await user.Client.CreateAsync(
                    new ServiceAccount { Metadata = ClusterUser.Meta(NamespaceName, $"a{round}") });
            var secret = new Secret { Metadata = ClusterUser.Meta(NamespaceName, $"a{round}") };
            secret.Type = "kubernetes.io/service-account-token";
            secret.Metadata.Annotations = new() { ["kubernetes.io/service-account.name"] = account.Metadata.Name };
            await user.Client.CreateAsync(secret);
            await user.Client.CreateAsync(BootstrapTokenOf(round, TimeSpan.FromSeconds(30 + user.Random.Below(120))));
            if (round % 2 == 1)
            {
                await user.PauseAsync(30);
                await user.Client.DeleteAsync(account);
            }
        }
    }

    public void Observe(ObjectChange change)
    {
        switch (change.Before, change.After)
        {
            case (CertificateSigningRequest before, CertificateSigningRequest after):
                string name = after.Metadata.Name;
                verdict.Require(Keeps(before.Status.Certificate, after.Status.Certificate), $"{name} is signed twice");
                verdict.Require(
                    name[0] == 'n' && after.Status.Conditions is [{ Type: "Approved" }],
                    $"{name} is changed without one approval");
                break;
            case (Secret before, Secret after):
                verdict.Require(Keeps(TokenIn(before), TokenIn(after)), $"{after.Metadata.Name} gets a second token");
                break;
            case (Secret gone, null) when gone.Data?.GetValueOrDefault("expiration") is { } end:
                var expiry = DateTimeOffset.Parse(Encoding.ASCII.GetString(end), CultureInfo.InvariantCulture);
                verdict.Require(expiry <= user.Time.GetUtcNow(), $"{gone.Metadata.Name} goes before it has expired");
                break;
        }
    }

    public async Task<string?> FindUnfinishedAsync()
    {
        int signed = (await user.Client.ListAsync<CertificateSigningRequest>()).Items
            .Count(static request => request.Status.Certificate is { Length: > 0 });
        string tokens = string.Join(' ', (await user.Client.ListAsync<Secret>()).Items
            .Select(static secret => $"{secret.Metadata.Name}:{TokenIn(secret) is not null}"));
        return signed != Rounds ? $"{signed} of {Rounds} nodes have a certificate"
            : tokens != "a0:True a2:True" ? $"the secrets with and without tokens are {tokens}"
            : null;
    }

    private static bool Keeps(byte[]? before, byte[]? after) =>
        before is not { Length: > 0 } || before.AsSpan().SequenceEqual(after);

    private static byte[]? TokenIn(Secret secret) => secret.Data?.GetValueOrDefault("token");

    private static SigningAuthorities CreateSigners()
    {
        X509Certificate2 ca =
            new CertificateRequest("CN=signer", ECDsa.Create(ECCurve.NamedCurves.nistP256), HashAlgorithmName.SHA256)
                .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        return new SigningAuthorities { NodeClients = ca, ApiServerClients = ca };
    }

    private static CertificateSigningRequest RequestOf(string name, string signer) => new()
    {
        Metadata = { Name = name },
        Spec =
        {
            SignerName = $"kubernetes.io/{signer}",
            Usages = ["digital signature", "client auth"],
            Request = Encoding.ASCII.GetBytes(new CertificateRequest(
                $"CN=system:node:{name}, O=system:nodes", NodeKey, HashAlgorithmName.SHA256).CreateSigningRequestPem()),
        },
    };

    private Secret BootstrapTokenOf(int round, TimeSpan life) => new()
    {
        Metadata = ClusterUser.Meta("kube-system", $"bootstrap-token-round{round}"),
        Type = "bootstrap.kubernetes.io/token",
        StringData = new()
        {
            ["token-id"] = $"round{round}",
            ["token-secret"] = "0123456789abcdef",
            ["expiration"] =
                (user.Time.GetUtcNow() + life).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        },
    };
}
