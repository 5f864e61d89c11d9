using System.Text.Json;
using Keelson.ApiServer.Certificates;
using Keelson.Hosting.Machines;
using Keelson.Rpc.Certificates;

namespace Keelson.Hosting.Backups;

/// <summary>What a master adds to its store's continuous backup, which then has all that an archive has.</summary>
/// <param name="Files">The texts of the shared files in <c>pki</c>, by name.</param>
internal sealed record MasterAttachment(BackupManifest Manifest, Dictionary<string, string> Files)
{
    public static byte[] Read(string directory, BackupManifest manifest)
    {
        string[] secretsKey = File.Exists(SecretsKeyFile.PathIn(directory)) ? [SecretsKeyFile.Name] : [];
        var files = CertificateFiles.SharedFiles.Concat(secretsKey)
            .ToDictionary(static name => name, name => File.ReadAllText(Path.Combine(directory, "pki", name)));
        return JsonSerializer.SerializeToUtf8Bytes(new(manifest, files), BackupJson.Default.MasterAttachment);
    }

    public static BackupManifest Unpack(byte[] attachment, string directory)
    {
        MasterAttachment read = JsonSerializer.Deserialize(attachment, BackupJson.Default.MasterAttachment)!;
        string folder = Path.Combine(directory, "pki");
        PrivateFiles.CreateDirectory(folder);
        // Only known names become paths.
        foreach (string name in CertificateFiles.SharedFiles.Append(SecretsKeyFile.Name).Intersect(read.Files.Keys))
        {
            PrivateFiles.Write(Path.Combine(folder, name), read.Files[name]);
        }

        return read.Manifest;
    }
}
