using System.Text.Json;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Backups;

/// <summary>What a master adds to its store's continuous backup, which then has all that an archive has.</summary>
/// <param name="Files">The texts of the shared files in <c>pki</c>, by name.</param>
internal sealed record MasterAttachment(BackupManifest Manifest, Dictionary<string, string> Files)
{
    public static byte[] Read(string directory, BackupManifest manifest) => JsonSerializer.SerializeToUtf8Bytes(
        new(manifest with { Peers = BackupManifest.FindPeers(directory) }, SharedKeys.Read(directory)),
        BackupJson.Default.MasterAttachment);

    public static BackupManifest Unpack(byte[] attachment, string directory)
    {
        MasterAttachment read = JsonSerializer.Deserialize(attachment, BackupJson.Default.MasterAttachment)!;
        SharedKeys.Write(directory, read.Files, others: []);
        return read.Manifest;
    }
}
