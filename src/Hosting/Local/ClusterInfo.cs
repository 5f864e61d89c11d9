using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Keelson.Hosting.Flags;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Hosting.Local;

/// <summary>
/// The ConfigMap cluster-info, which everybody may read. A machine that knows the hash of the cluster's CA finds the CA
/// certificate there (kubernetes, cmd/kubeadm/app/discovery/token).
/// </summary>
/// <param name="ServingCA">Signs the certificates of the API servers; in PEM form.</param>
/// <param name="NodeClientCA">Signs the certificates that they present to nodes.</param>
/// <param name="NodeFlags">See <see cref="SharedFlags.ForNodes"/>.</param>
internal sealed partial record ClusterInfo(string ServingCA, string NodeClientCA, IReadOnlyList<string> NodeFlags)
{
    public const string PublicNamespace = "kube-public";
    public const string Name = "cluster-info";
    public const string ServerName = "kubernetes";

    /// <summary>In the data directory of every machine.</summary>
    public const string ServingCAFile = "pki/serving-ca.crt";

    public const string NodeClientCAFile = "pki/node-ca.crt";

    private const string FlagsKey = "keelson-node-flags";
    private const string RangesKey = "keelson-ranges";

    /// <summary>See <see cref="ClusterRanges"/>; empty if an older master has written the ConfigMap.</summary>
    public IReadOnlyList<IPNetwork> Ranges { get; init; } = [];

    /// <summary>As kubeadm writes it: of the public key, so that it outlasts a renewal of the certificate.</summary>
    public string Hash => HashOf(X509Certificate2.CreateFromPem(ServingCA));

    public static ClusterInfo Read(string directory) => new(
        File.ReadAllText(Path.Combine(directory, ServingCAFile)),
        File.ReadAllText(Path.Combine(directory, NodeClientCAFile)),
        []);

    /// <summary>Null if none of its CAs has this hash. The hash authenticates only the CA that matches.</summary>
    public static ClusterInfo? Find(ConfigMap map, string hash)
    {
        X509Certificate2Collection all = [];
        string data = CAData().Match(map.Data?.GetValueOrDefault("kubeconfig") ?? "").Groups[1].Value;
        all.ImportFromPem(Base64.IsValid(data) ? Encoding.ASCII.GetString(Convert.FromBase64String(data)) : "");
        if (all.FirstOrDefault(certificate => HashOf(certificate).Equals(hash, StringComparison.OrdinalIgnoreCase))
            is not { } pinned)
        {
            return null;
        }

        all.Remove(pinned);
        return new ClusterInfo(
            pinned.ExportCertificatePem(),
            (all.Count > 0 ? all : [pinned]).ExportCertificatePems(),
            (map.Data!.GetValueOrDefault(FlagsKey) ?? "").Split('\n'))
        {
            Ranges = ClusterRanges.Parse(map.Data!.GetValueOrDefault(RangesKey) ?? ""),
        };
    }

    /// <summary>
    /// kubeadm gives a kubelet this one bundle, for its API server and for its callers: both are in it.
    /// </summary>
    /// <param name="server">HOST:PORT of an API server.</param>
    public ConfigMap ToConfigMap(string server) => new()
    {
        Metadata = new ObjectMeta { Namespace = PublicNamespace, Name = Name },
        Data = new()
        {
            ["kubeconfig"] = $"""
                apiVersion: v1
                kind: Config
                clusters:
                - name: ""
                  cluster:
                    server: https://{server}
                    certificate-authority-data: {Encode($"{ServingCA.Trim()}\n{NodeClientCA.Trim()}\n")}

                """,
            [FlagsKey] = string.Join('\n', NodeFlags),
            [RangesKey] = string.Join(',', Ranges),
        },
    };

    /// <summary>A kubeconfig for the holder of a token.</summary>
    public string KubeconfigFor(string server, string token) => Format(server, "bootstrap", [$"token: \"{token}\""]);

    /// <summary>A kubeconfig for an administrator, with a certificate and a key in PEM form.</summary>
    public string KubeconfigFor(string server, string certificate, string key) =>
        Format(server, "admin", [$"client-certificate-data: {Encode(certificate)}", $"client-key-data: {Encode(key)}"]);

    private static string HashOf(X509Certificate2 certificate) =>
        $"sha256:{Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()))}";

    private static string Encode(string pem) => Convert.ToBase64String(Encoding.ASCII.GetBytes(pem));

    [GeneratedRegex(@"certificate-authority-data: *(\S+)")]
    private static partial Regex CAData();

    /// <summary>
    /// Every API server's certificate has the name "kubernetes", so any address, name or load balancer may lead to it.
    /// </summary>
    private string Format(string server, string user, string[] credentials) => $"""
        apiVersion: v1
        kind: Config
        clusters:
        - name: keelson
          cluster:
            server: https://{server}
            tls-server-name: {ServerName}
            certificate-authority-data: {Encode(ServingCA)}
        users:
        - name: {user}
          user:
            {string.Join("\n    ", credentials)}
        contexts:
        - name: keelson
          context:
            cluster: keelson
            user: {user}
        current-context: keelson

        """;
}
