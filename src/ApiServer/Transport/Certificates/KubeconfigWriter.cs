using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Transport.Certificates;

/// <summary>Writes the file by which kubectl and client libraries find and authenticate to a server.</summary>
internal static class KubeconfigWriter
{
    public static void Write(string path, string server, string cas, X509Certificate2 user) =>
        PrivateFiles.Write(path, $"""
            apiVersion: v1
            kind: Config
            clusters:
            - name: keelson
              cluster:
                server: {server}
                certificate-authority-data: {Encode(cas)}
            users:
            - name: admin
              user:
                client-certificate-data: {Encode(user.ExportCertificatePem())}
                client-key-data: {Encode(user.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem())}
            contexts:
            - name: keelson
              context:
                cluster: keelson
                user: admin
            current-context: keelson

            """);

    private static string Encode(string pem) => Convert.ToBase64String(Encoding.ASCII.GetBytes(pem));
}
