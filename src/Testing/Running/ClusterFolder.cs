using System.Security.Cryptography;
using System.Text;
using Keelson.ApiServer;

namespace Keelson.Testing.Running;

/// <summary>A cluster's credentials, in a temporary directory that only this user can enter.</summary>
internal sealed class ClusterFolder : IDisposable
{
    public const string Admin = "keelson-admin";
    public const string AdminGroup = "system:masters";

    /// <summary>
    /// Making one takes longer than the rest of a start. A token still works in its own cluster only, because it names
    /// the uid of its account.
    /// </summary>
    private static readonly Lazy<string> SigningKey = new(static () =>
    {
        using var key = RSA.Create(2048);
        return key.ExportPkcs8PrivateKeyPem();
    });

    /// <summary>Unlike a certificate, it does not expire when the clock advances.</summary>
    private readonly string _token = RandomNumberGenerator.GetHexString(64);

    public string Root { get; } = Directory.CreateTempSubdirectory("keelson-cluster-").FullName;

    public string Tokens => Path.Combine(Root, "tokens.csv");

    public string Kubeconfig => Path.Combine(Root, "kubeconfig");

    public void WriteCredentials()
    {
        File.WriteAllText(Tokens, $"{_token},{Admin},{Admin},{AdminGroup}\n");
        DirectoryInfo keys = Directory.CreateDirectory(Path.Combine(Root, "pki"));
        File.WriteAllText(Path.Combine(keys.FullName, "service-accounts.key"), SigningKey.Value);
    }

    public void WriteKubeconfig(ApiServerNode server) => Rpc.Certificates.PrivateFiles.Write(Kubeconfig, $"""
        apiVersion: v1
        kind: Config
        clusters:
        - name: keelson
          cluster:
            server: {server.Address}
            certificate-authority-data: {Convert.ToBase64String(Encoding.ASCII.GetBytes(server.RootCertificates))}
        users:
        - name: admin
          user:
            token: "{_token}"
        contexts:
        - name: keelson
          context:
            cluster: keelson
            user: admin
        current-context: keelson

        """);

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
