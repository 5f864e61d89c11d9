using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Csi;

/// <summary>
/// What the node must know to release a pod's CSI volume, when the API server may have forgotten both. It is written
/// before a driver is asked for anything, and removed last. The folders are the kubelet's, since drivers read them.
/// </summary>
/// <remarks>
/// <code>
/// pods/UID/volumes/kubernetes.io~csi/NAME/vol_data.json       this record
/// pods/UID/volumes/kubernetes.io~csi/NAME/mount               the volume for the pod
/// plugins/kubernetes.io/csi/DRIVER/HASH/globalmount           the volume for the node, if the driver stages
/// plugins/kubernetes.io/csi/volumeDevices/publish/NAME/UID    the same two in block mode
/// plugins/kubernetes.io/csi/volumeDevices/staging/NAME
/// </code>
/// </remarks>
internal sealed record CsiRecord(PodFolder Folder, string Name, string Driver, string Handle)
{
    private const string Type = "kubernetes.io~csi";
    private const string FileName = "vol_data.json";

    public bool IsBlock { get; init; }

    /// <summary>It is attached to the node, whose status has to say that it is in use.</summary>
    public bool IsAttached { get; init; }

    /// <summary>Publishing was requested, and the driver has not returned a final error.</summary>
    public bool MayBePublished { get; init; }

    /// <summary>The same for all pods that have the volume.</summary>
    public string UniqueName => CsiNames.OfVolume(Driver, Handle);

    /// <summary>The folder with the record.</summary>
    public string RecordFolder => Path.Combine(Folder.VolumeOf(Type), Name);

    public string Target => IsBlock
        ? Path.Combine(Plugins, "volumeDevices/publish", Name, Folder.Uid) : Path.Combine(RecordFolder, "mount");

    public string Staging => IsBlock
        ? Path.Combine(Plugins, "volumeDevices/staging", Name)
        : Path.Combine(
            Plugins, Driver, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Handle))), "globalmount");

    private string Plugins => Path.Combine(Folder.Data, "plugins/kubernetes.io/csi");

    public static IEnumerable<CsiRecord> AllOf(PodFolder folder) =>
        folder.VolumesOf(Type).Select(recordFolder => Read(folder, recordFolder)).OfType<CsiRecord>();

    /// <summary>The records of all pods of a node.</summary>
    public static IEnumerable<CsiRecord> AllOf(string data) => PodFolder.All(data).SelectMany(AllOf);

    /// <summary>For the node's status; null for none.</summary>
    public static List<string>? InUse(string data) =>
        AllOf(data).Where(static one => one.IsAttached).Select(static one => one.UniqueName).Distinct()
            .Order(StringComparer.Ordinal).ToList() is { Count: > 0 } names ? names : null;

    /// <summary>As it is on the disk; null if it is not.</summary>
    public CsiRecord? Find() => Read(Folder, RecordFolder);

    /// <summary>A loss of power leaves the old record or the new one.</summary>
    public void Write()
    {
        var json = new JsonObject
        {
            ["specVolID"] = Name,
            ["driverName"] = Driver,
            ["volumeHandle"] = Handle,
            ["volumeMode"] = IsBlock ? "Block" : "Filesystem",
            ["attached"] = IsAttached ? "true" : "false",
            ["published"] = MayBePublished ? "true" : "false",
        };
        string path = Path.Combine(RecordFolder, FileName);
        Directory.CreateDirectory(RecordFolder);
        using (FileStream file = File.Create($"{path}.new"))
        {
            file.Write(Encoding.UTF8.GetBytes(json.ToJsonString()));
            file.Flush(flushToDisk: true);
        }

        NativeFiles.Rename($"{path}.new", path);
    }

    public void Remove() => MountPoints.RemoveTree(RecordFolder);

    /// <summary>Null if there is none: its pod's worker may be making it, or removing it.</summary>
    private static CsiRecord? Read(PodFolder folder, string recordFolder)
    {
        try
        {
            JsonNode? json = JsonNode.Parse(File.ReadAllBytes(Path.Combine(recordFolder, FileName)));
            return new CsiRecord(
                folder, Path.GetFileName(recordFolder), $"{json?["driverName"]}", $"{json?["volumeHandle"]}")
            {
                IsBlock = $"{json?["volumeMode"]}" == "Block",
                IsAttached = $"{json?["attached"]}" == "true",
                MayBePublished = $"{json?["published"]}" == "true",
            };
        }
        catch (Exception exception)
            when (exception is FileNotFoundException or DirectoryNotFoundException or JsonException)
        {
            return null;
        }
    }
}
