using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Bench.Load.Servers;
using Keelson.Processes;

namespace Keelson.Bench.Api.Servers;

/// <summary>Kubernetes' API server, with the users and authorizers of <see cref="ApiServerPlan"/>.</summary>
/// <param name="store">The etcd that backs it.</param>
internal sealed class KubeApiServerPlan(IPEndPoint store) : IServerPlan
{
    public IPEndPoint Client { get; } = MemberPlan.FreePorts(1)[0];

    public string? ReadyLine => null;

    public static ServerProcess Start(string program, string root, IPEndPoint store, params string[] flags) =>
        TakenPort.Start(
            () => new ServerProcess(new("kube-apiserver", program, flags), root, new KubeApiServerPlan(store)),
            static server =>
            {
                ApiServerPlan.WriteTokens(server.Folder);
                WriteCertificate(server.Folder);
                Launch(server);
            });

    /// <summary>Starts the program, and waits until it is ready.</summary>
    public static void Launch(ServerProcess server)
    {
        server.Launch();
        server.WaitUntil(() => IsReady(server));
    }

    public IEnumerable<string> Arguments(string folder) =>
    [
        $"--etcd-servers=http://{store}",
        $"--bind-address={Client.Address}", $"--advertise-address={Client.Address}", $"--secure-port={Client.Port}",
        // A loopback address cannot be an endpoint of the Service "kubernetes".
        "--endpoint-reconciler-type=none",
        "--service-cluster-ip-range=10.96.0.0/16",
        $"--tls-cert-file={ApiServerPlan.AuthorityOf(folder)}", $"--tls-private-key-file={KeyOf(folder)}",
        $"--token-auth-file={ApiServerPlan.TokensOf(folder)}", "--authorization-mode=Node,RBAC",
        "--service-account-issuer=https://kubernetes.default.svc",
        $"--service-account-key-file={KeyOf(folder)}", $"--service-account-signing-key-file={KeyOf(folder)}",
    ];

    private static string KeyOf(string folder) => Path.Combine(folder, "server.key");

    /// <summary>Self-signed, and in the place where clients look for Keelson's CA.</summary>
    private static void WriteCertificate(string folder)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=kube-apiserver", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        Directory.CreateDirectory(Path.GetDirectoryName(ApiServerPlan.AuthorityOf(folder))!);
        File.WriteAllText(ApiServerPlan.AuthorityOf(folder), certificate.ExportCertificatePem());
        File.WriteAllText(KeyOf(folder), key.ExportECPrivateKeyPem());
    }

    private static bool IsReady(ServerProcess server)
    {
        ProcessResult curl = Subprocess.Run(
            "curl", "--silent", "--fail", "--noproxy", "*", "--output", "/dev/null",
            "--cacert", ApiServerPlan.AuthorityOf(server.Folder), $"https://{server.Client}/readyz");
        // Without a pause the probes take the processor from the starting server.
        Thread.Sleep(curl.Succeeded ? 0 : 100);
        return curl.Succeeded;
    }
}
