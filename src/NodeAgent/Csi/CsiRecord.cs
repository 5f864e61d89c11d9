using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Base.Tasks;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Values;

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
/// plugins/kubernetes.io/csi/HASH.unstage                      this record, from the end of its pod until unstaging
/// </code>
/// </remarks>
internal sealed record CsiRecord(PodFolder Folder, string Name, string Driver, string Handle)
{
    private const string Type = "kubernetes.io~csi";
    private const string FileName = "vol_data.json";
    private const string PluginsFolder = "plugins/kubernetes.io/csi";
    private const string UnstageSuffix = ".unstage";

    public bool IsBlock { get; init; }

    /// <summary>The volume is attached to the node, whose status has to say that it is in use.</summary>
    public bool IsAttached { get; init; }

    /// <summary>Publishing was requested, and the driver has not returned a final error.</summary>
    public bool MayBePublished { get; init; }

    /// <summary>The volume's name, which is the same for all pods that have it.</summary>
    public string UniqueName => CsiNames.OfVolume(Driver, Handle);

    /// <summary>The folder with the record.</summary>
    public string RecordFolder => Segment.In(Folder.VolumeOf(Type));

    public string Target => IsBlock
        ? Path.Combine(Plugins, "volumeDevices/publish", Segment.Text, Folder.Uid)
        : Path.Combine(RecordFolder, "mount");

    public string Staging => IsBlock
        ? Path.Combine(Plugins, "volumeDevices/staging", Segment.Text)
        : Path.Combine(PathSegment.Of(Driver).In(Plugins), HashOf(Handle), "globalmount");

    /// <summary>Checks the mount table first: a file system whose server is gone cannot be queried.</summary>
    public bool MayBeStaged => MountPoints.IsListed(Staging) || Directory.Exists(Staging);

    /// <summary>Where the record is while the volume has no pod and awaits unstaging.</summary>
    public string UnstageFile => Path.Combine(Plugins, HashOf(Path.GetRelativePath(Plugins, Staging)) + UnstageSuffix);

    private PathSegment Segment => PathSegment.Of(Name);

    private string Plugins => Path.Combine(Folder.Data, PluginsFolder);

    public static IEnumerable<CsiRecord> AllOf(PodFolder folder) =>
        folder.VolumesOf(Type).Select(path => Read(folder, Path.Combine(path, FileName))).OfType<CsiRecord>();

    /// <summary>The records of all pods of a node.</summary>
    public static IEnumerable<CsiRecord> AllOf(string data) => PodFolder.All(data).SelectMany(AllOf);

    /// <summary>The records that await unstaging. They belong to no pod.</summary>
    public static IEnumerable<CsiRecord> AllToUnstage(string data) =>
        Path.Combine(data, PluginsFolder) is var folder && Directory.Exists(folder)
            ? Directory.GetFiles(folder, $"*{UnstageSuffix}")
                .Select(file => Read(new PodFolder(data, "none"), file)).OfType<CsiRecord>()
            : [];

    /// <summary>
    /// For the node's status; null for none. Pods are read twice, because volumes pass between them and the node in
    /// both directions meanwhile.
    /// </summary>
    public static List<string>? InUse(string data) =>
        AllOf(data).ToList().Concat(AllToUnstage(data).ToList()).Concat(AllOf(data))
            .Where(static record => record.IsAttached).Select(static record => record.UniqueName).Distinct()
            .Order(StringComparer.Ordinal).ToList() is { Count: > 0 } names ? names : null;

    /// <summary>The record as it is on the disk; null if the disk has none.</summary>
    public CsiRecord? Find() => Read(Folder, Path.Combine(RecordFolder, FileName));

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
        DurableFiles.Replace(path, Encoding.UTF8.GetBytes(json.ToJsonString()), suffix: ".new");
    }

    public void Remove() => MountPoints.RemoveTree(RecordFolder);

    /// <summary>Hands the record from its pod to the node. Renaming works on a full disk too.</summary>
    public void MoveToUnstage() => DurableFiles.Rename(Path.Combine(RecordFolder, FileName), UnstageFile);

    /// <summary>Removes the folder that the volume has on the node, if it is empty.</summary>
    public void RemoveNodeFolder() => _ = NativeFiles.TryRemove(Path.GetDirectoryName(IsBlock ? Target : Staging)!);

    private static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <summary>Null if there is none: its pod's worker may be making it, or removing it.</summary>
    private static CsiRecord? Read(PodFolder folder, string file)
    {
        try
        {
            JsonNode? json = JsonNode.Parse(File.ReadAllBytes(file));
            (string name, string driver) = ($"{json?["specVolID"]}", $"{json?["driverName"]}");
            return !PathSegment.IsValid(name) || !PathSegment.IsValid(driver) ? null : new CsiRecord(
                folder, name, driver, $"{json?["volumeHandle"]}")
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
