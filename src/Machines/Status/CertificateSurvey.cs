using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Certificates;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Status;

/// <summary>
/// Reads the certificates that a machine depends on. Files that only other flags need are left out: nothing renews
/// them.
/// </summary>
internal static class CertificateSurvey
{
    private const string Restart = "a master renews it while it runs, and at each start: restart this one (delete a "
        + "damaged certificate and its key first)";

    private const string Rejoin = "the node gets a new one while it runs and reaches a master. If the old one is "
        + "unusable, start it with a new join command from a master";

    private const string RenewArbiter = "`keelson rotate cas` on a master renews it with its CA. If it is unusable, "
        + "stop this arbiter, run `keelson leave --force`, and join again";

    private const string RestoreCA = "if it is damaged, copy it from another master or a backup; "
        + "`keelson rotate cas` on a master makes new CAs while the old ones are valid";

    public static IReadOnlyList<CertificateFacts> Read(
        string directory, MachineFile? machine, ClusterSettings cluster)
    {
        CertificateFacts Of(string file, string renewal) => Read(Path.Combine(directory, file), file, renewal);

        if (machine is { IsArbiter: true })
        {
            return [Of("pki/store-ca.crt", RestoreCA), Of($"pki/{ArbiterFiles.Own}", RenewArbiter)];
        }

        if (machine is { IsMaster: false })
        {
            return
            [
                Of(ClusterInfo.ServingCAFile, RestoreCA),
                Of(OwnFiles.NodeCertificate, Rejoin) with { RenewsItself = true },
            ];
        }

        string[] own = machine is not null && cluster.StoreUrls is null
            ? ["serving", "admin", "store-peer"]
            : ["serving", "admin"];
        return
        [
            .. from file in CertificateFiles.SharedFiles
               where file.EndsWith(".crt", StringComparison.Ordinal)
               select Of($"pki/{file}", RestoreCA),
            .. own.Select(name => Of($"pki/{name}.crt", Restart) with { RenewsItself = true }),
            .. from path in (string?[])[cluster.StoreCertificateFile]
               where path is not null
               select Of(path, "put a new one from the store's CA in its place, on every master"),
        ];
    }

    private static CertificateFacts Read(string path, string name, string renewal)
    {
        var facts = new CertificateFacts(name, renewal);
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(path));
            return facts with
            {
                NotBefore = certificate.NotBefore.ToUniversalTime(),
                End = certificate.NotAfter.ToUniversalTime(),
            };
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or CryptographicException)
        {
            return facts with
            {
                Error = exception is CryptographicException ? "it is not a certificate"
                    : File.Exists(path) ? exception.Message
                    : "it does not exist",
            };
        }
    }
}
