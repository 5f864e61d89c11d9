using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Hosting.Local;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Keys;

/// <summary>
/// Makes new keys, and brings a master's files to a stage. Each file is a list whose first entry signs or encrypts, so
/// backups and joining masters get a rotation's state with the usual files.
/// </summary>
internal static class RotatedFiles
{
    private const string TokenKey = "service-accounts.key";

    /// <returns>An entry for each file, by its name in <c>pki</c>.</returns>
    public static Dictionary<string, string> Create(RotationPlan plan, DateTimeOffset now)
    {
        if (plan.Kind == RotationKind.SecretsKey)
        {
            return new() { [SecretsKeyFile.Name] = SecretsKeyFile.CreateProvider() };
        }

        using var tokens = RSA.Create(CertificateFiles.TokenKeyBits);
        Dictionary<string, string> entries = new() { [TokenKey] = tokens.ExportPkcs8PrivateKeyPem() };
        foreach (string name in CertificateFiles.AuthorityNames)
        {
            // A name of its own tells by a certificate's issuer whether it is new.
            using var ca = Authority.Create($"keelson-{name}-{plan.Id}", now);
            entries[$"{name}.key"] = ca.Certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem();
            entries[$"{name}.crt"] = ca.Certificate.ExportCertificatePem();
        }

        return entries;
    }

    /// <summary>This step can be repeated, and a master can start after each file.</summary>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public static void Apply(string directory, Dictionary<string, string> entries, RotationStage stage)
    {
        // A certificate must not be there without its key.
        foreach ((string name, string entry) in entries.OrderBy(
            pair => pair.Key.EndsWith(".crt", StringComparison.Ordinal) != (stage == RotationStage.Retired)))
        {
            if (name == SecretsKeyFile.Name)
            {
                SecretsKeyFile.Write(directory, ProvidersAt(stage, SecretsKeyFile.Read(directory), entry));
            }
            else if (name == ArbiterFiles.Own && stage >= RotationStage.Signing)
            {
                PrivateFiles.Write(Path.Combine(directory, "pki", name), entry);
            }
            else if (CertificateFiles.SharedFiles.Contains(name))
            {
                string path = Path.Combine(directory, "pki", name);
                bool isHeldBack =
                    stage == RotationStage.Signing && name.StartsWith("serving-", StringComparison.Ordinal);
                string[] present = AuthorityBundle.Split(File.ReadAllText(path));
                PrivateFiles.Write(
                    path, string.Join('\n', At(isHeldBack ? RotationStage.Accepting : stage, present, entry)));
            }
        }
    }

    private static IEnumerable<string> At(RotationStage stage, string[] present, string entry) => stage switch
    {
        RotationStage.Accepting => present.Union([entry]),
        RotationStage.Retired => [entry],
        _ => present.Prepend(entry).Distinct(),
    };

    /// <summary>The last key stays until the next rotation: watches and paged lists read older revisions.</summary>
    private static IEnumerable<string> ProvidersAt(RotationStage stage, string[] present, string entry) =>
        stage == RotationStage.Retired ? present.Take(2).Union([SecretsKeyFile.Plain]) : At(stage, present, entry);
}
