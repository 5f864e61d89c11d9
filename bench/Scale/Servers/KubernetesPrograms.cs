using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Scale.Servers;

/// <summary>Kubernetes' own control plane, with the authorizers and admission plugins that Keelson has.</summary>
/// <param name="folder">Holds the programs in <see cref="Names"/>.</param>
/// <param name="root">Where data directories are made.</param>
internal sealed class KubernetesPrograms(string folder, string root)
{
    public static readonly string[] Names = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

    /// <summary>With the default rate limits, a run would measure those.</summary>
    private static readonly string[] ComponentFlags =
    [
        "--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0",
        "--kube-api-qps=5000", "--kube-api-burst=5000",
    ];

    public ControlPlane Create()
    {
        ServerProcess etcd = new(ServerKind.Etcd(KindOf("etcd").Program), root, MemberPlan.Make(1)[0]);
        IPEndPoint address = MemberPlan.FreePorts(1)[0];
        ServerProcess api = new(KindOf("kube-apiserver"), root, new FlagPlan(address, ApiFlags(address, etcd.Client)));
        ClusterPki.Create(api.Folder);
        ClusterPki pki = new(api.Folder);
        string[] controllerFlags =
        [
            "--use-service-account-credentials", $"--root-ca-file={api.Folder}/serving-ca.crt",
            "--allocate-node-cidrs", $"--cluster-cidr={ControlPlane.PodRange}", "--flex-volume-plugin-dir=plugins",
        ];
        ServerProcess controllers = CreateComponent("kube-controller-manager", api, pki, controllerFlags);
        return new ControlPlane(etcd, [api], [controllers, CreateComponent("kube-scheduler", api, pki, [])], pki);
    }

    private static string[] ApiFlags(IPEndPoint address, IPEndPoint etcd) =>
    [
        $"--etcd-servers=http://{etcd}", $"--bind-address={address.Address}", $"--secure-port={address.Port}",
        // A loopback address cannot be an endpoint of the Service "kubernetes".
        $"--advertise-address={address.Address}", "--endpoint-reconciler-type=none",
        "--tls-cert-file=serving-ca.crt", "--tls-private-key-file=serving-ca.key", "--client-ca-file=client-ca.crt",
        "--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction",
        "--service-account-issuer=https://kubernetes.default.svc", "--service-cluster-ip-range=10.96.0.0/16",
        "--service-account-key-file=service-accounts.key", "--service-account-signing-key-file=service-accounts.key",
    ];

    private ServerKind KindOf(string name) => new(name, Path.GetFullPath(Path.Combine(folder, name)), []);

    private ServerProcess CreateComponent(string name, ServerProcess api, ClusterPki pki, string[] flags)
    {
        ServerProcess component = new(KindOf(name), root, new FlagPlan(api.Client, [.. ComponentFlags, .. flags]));
        using X509Certificate2 certificate = pki.Issue($"CN=system:{name}");
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        File.WriteAllText($"{component.Folder}/client.crt", certificate.ExportCertificatePem());
        File.WriteAllText($"{component.Folder}/client.key", key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText($"{component.Folder}/kubeconfig", $$"""
            current-context: bench
            contexts: [{name: bench, context: {cluster: bench, user: bench} }]
            users: [{name: bench, user: {client-certificate: client.crt, client-key: client.key} }]
            clusters:
            - name: bench
              cluster: {server: "https://{{api.Client}}", certificate-authority: "{{api.Folder}}/serving-ca.crt"}
            """);
        return component;
    }
}
