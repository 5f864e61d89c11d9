using System.Security.Cryptography.X509Certificates;

namespace Keelson.Controllers.Certificates;

/// <summary>
/// Who signs the approved requests for each signer of Kubernetes: certificates with their RSA or ECDSA keys. Requests
/// for a signer without one are left to others.
/// </summary>
public sealed record SigningAuthorities
{
    /// <summary>For kubernetes.io/kube-apiserver-client.</summary>
    public X509Certificate2? ApiServerClients { get; init; }

    /// <summary>For kubernetes.io/kube-apiserver-client-kubelet.</summary>
    public X509Certificate2? NodeClients { get; init; }

    /// <summary>For kubernetes.io/kubelet-serving.</summary>
    public X509Certificate2? NodeServers { get; init; }

    /// <summary>For kubernetes.io/legacy-unknown, which only requests of earlier versions can name.</summary>
    public X509Certificate2? Legacy { get; init; }

    /// <summary>How long certificates are valid unless their requests ask for less.</summary>
    public TimeSpan Lifetime { get; init; } = TimeSpan.FromDays(365);

    internal X509Certificate2? Find(string signer) => signer switch
    {
        SignerPolicy.ApiServerClient => ApiServerClients,
        SignerPolicy.NodeClient => NodeClients,
        SignerPolicy.NodeServer => NodeServers,
        "kubernetes.io/legacy-unknown" => Legacy,
        _ => null,
    };
}
