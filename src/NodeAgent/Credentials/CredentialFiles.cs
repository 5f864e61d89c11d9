using System.Text;
using Keelson.Client.Connections;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Credentials;

/// <summary>
/// A node's kubeconfig, and beside it the certificate with its key. Those two share a file, so that no crash leaves one
/// without the other (kubernetes, client-go/util/certificate/certificate_store.go).
/// </summary>
internal sealed class CredentialFiles(string kubeconfig)
{
    public string Kubeconfig { get; } = Path.GetFullPath(kubeconfig);

    private string Pair => $"{Kubeconfig}.pem";

    /// <summary>Null if the user has no certificate, but a token, for example.</summary>
    /// <exception cref="FormatException">A file has a mistake.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public ClientCertificate? Read()
    {
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(Kubeconfig, context: null);
        return access.Certificate.Text.Length == 0
            ? null
            : ClientCertificate.Of(access.Certificate.Text, access.Key.Text) with
            {
                IsOwn = access.Certificate.Path == Pair && access.Key.Path == Pair,
            };
    }

    /// <param name="pair">Certificate and key, as PEM.</param>
    public void Replace(string pair) => PrivateFiles.Write(Pair, pair);

    /// <summary>The kubeconfig comes last: without it the node asks for a certificate again.</summary>
    /// <param name="pair">Certificate and key, as PEM.</param>
    /// <param name="bootstrap">The kubeconfig that says where the cluster is, and how to recognise it.</param>
    public void Create(string pair, string bootstrap)
    {
        ServerAccess cluster = ConfigurationFiles.ReadKubeconfig(bootstrap, context: null);
        (string Name, string Value)[] fields =
        [
            ("server", cluster.Server.OriginalString),
            ("tls-server-name", cluster.ServerName),
            ("proxy-url", cluster.Proxy?.OriginalString ?? ""),
            ("certificate-authority-data", Convert.ToBase64String(Encoding.UTF8.GetBytes(cluster.CABundle.Text))),
        ];
        IEnumerable<string> lines = fields.Where(static field => field.Value.Length > 0)
            .Select(static field => $"{field.Name}: {Quote(field.Value)}")
            .Concat(cluster.SkipsVerification ? ["insecure-skip-tls-verify: true"] : []);
        PrivateFiles.CreateDirectory(Path.GetDirectoryName(Kubeconfig)!);
        Replace(pair);
        PrivateFiles.Write(Kubeconfig, $"""
            apiVersion: v1
            kind: Config
            clusters:
            - name: cluster
              cluster:
                {string.Join("\n    ", lines)}
            users:
            - name: node
              user:
                client-certificate: {Quote(Path.GetFileName(Pair))}
                client-key: {Quote(Path.GetFileName(Pair))}
            contexts:
            - name: node
              context:
                cluster: cluster
                user: node
            current-context: node

            """);
    }

    private static string Quote(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
