using System.Text.RegularExpressions;
using Keelson.ApiServer.Certificates;
using Keelson.Hosting.Local.Life;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Disk;
using Keelson.Store.Log;
using Keelson.StoreServer.Membership;

namespace Keelson.Hosting.Local;

/// <summary>
/// Recognizes the files that make a data directory a member of its cluster (docs/formats/machine.md). The directory and
/// its folders may have other people's files too, so only those with these names are ever deleted.
/// </summary>
internal static partial class OwnFiles
{
    /// <summary>The other masters' members, for a master that loses the folder "store".</summary>
    public const string StorePeers = "store-peers";

    /// <summary>The certificate of a node that has joined, with its key.</summary>
    public const string NodeCertificate = "node.kubeconfig.pem";

    /// <summary>Has the join token, from the join until the node has its certificate.</summary>
    public const string BootstrapKubeconfig = "bootstrap.kubeconfig";

    private static readonly string[] Kubeconfigs =
        ["admin.kubeconfig", BootstrapKubeconfig, "node.kubeconfig", NodeCertificate];

    /// <summary>
    /// Whether a master has kept its objects here. The folder "member" is etcd's, and can be taken over.
    /// </summary>
    public static bool HasStore(string directory) => HasStore(new MachineFolder(directory));

    /// <inheritdoc cref="HasStore(string)"/>
    public static bool HasStore(IMachineFiles files) =>
        FilesIn(files, "store", IsStoreFile).Length > 0 || files.Exists(Path.Combine("store", "member"));

    /// <summary>The peer URLs of the other masters and arbiters, as this machine's member knew them last.</summary>
    public static string[] ListPeerUrls(string directory) =>
    [
        .. MemberProbe.ReadKnown(Path.Combine(directory, "store"), Path.Combine(directory, StorePeers))
            .SelectMany(static member => member.PeerURLs.Take(1)),
    ];

    /// <summary>Whether a master or node has run in a directory, or was about to.</summary>
    public static bool IsDataDirectory(string directory)
    {
        string[] signs =
        [
            ClusterInfo.ServingCAFile, MachineDirectory.LockFile, MachineDirectory.RestoreLockFile, "store.sock",
            Path.Combine("store", "root-0"), Path.Combine("node", "pods"),
        ];
        return Array.Exists(signs, name => Path.Exists(Path.Combine(directory, name)))
            || MachineLife.In(directory).TryRead() is { IsSetUp: true } or { Stopped: not null };
    }

    /// <summary>
    /// Deletes the store, the keys and the kubeconfigs. An attempt that is cut short can be repeated.
    /// </summary>
    /// <param name="root">A folder of the directory that has such files; empty for the directory itself.</param>
    public static void DeleteMembership(IMachineFiles files, string root = "")
    {
        (string store, string keys) = (Path.Combine(root, "store"), Path.Combine(root, "pki"));
        string authority = Path.Combine(root, ClusterInfo.ServingCAFile);
        string[] paths =
        [
            .. FilesIn(files, store, IsStoreFile), store,
            .. Kubeconfigs.Append(StorePeers).Select(name => Path.Combine(root, name)),

            // Other programs have folders named pki too. The CA shows that this one is ours, so it goes last.
            .. FilesIn(files, keys, name => IsKeyFile(name) && files.Exists(authority)).OrderBy(
                path => path == authority),
            keys,
        ];
        Array.ForEach(paths, files.Delete);
    }

    /// <summary>Deletes files that are replaced as a whole, with what an interrupted replacement has left.</summary>
    public static void Delete(string directory, IEnumerable<string> names)
    {
        foreach (string path in names.Select(name => Path.Combine(directory, name)))
        {
            Array.ForEach(Array.FindAll([path + PrivateFiles.UnfinishedSuffix, path], File.Exists), File.Delete);
        }
    }

    /// <summary>A link or a mount point stays: somebody has made it to choose the disk.</summary>
    public static void DeleteIfEmpty(string folder)
    {
        if (Directory.Exists(folder) && !IsElsewhere(folder) && !Directory.EnumerateFileSystemEntries(folder).Any())
        {
            Directory.Delete(folder);
        }
    }

    public static bool IsElsewhere(string folder) =>
        new DirectoryInfo(folder).LinkTarget is not null || MountPoints.IsListed(folder);

    private static bool IsStoreFile(string name) =>
        DamagedFiles.HasData(DamagedFiles.FindOriginal(name) ?? name) || SplitDisk.IsOfLog(name)
        || LogReach.IsFileName(name) || MemberFile().IsMatch(name);

    private static bool IsKeyFile(string name) => CertificateFiles.SharedFiles.Contains(name)
        || name is SecretsKeyFile.Name or ArbiterFiles.Own
        || KeyFile().IsMatch(name);

    private static string[] FilesIn(IMachineFiles files, string folder, Func<string, bool> isOwn) =>
    [
        .. from name in files.List(folder) ?? []
           let isUnfinished = Path.GetExtension(name) == PrivateFiles.UnfinishedSuffix
           where isOwn(isUnfinished ? Path.GetFileNameWithoutExtension(name) : name)
           select Path.Combine(folder, name),
    ];

    [GeneratedRegex(
        @"^((identity|peers|initial-cluster|wal-dir|scrubbed|damage-found|timeline|verdict|committed)(\.new)?"
        + @"|(succession|foundable|former-peers|cluster)(\.new)?|lock|directories|repairs|lost-log|rejoin)\z")]
    private static partial Regex MemberFile();

    /// <summary>
    /// What a master signs for itself, the key of a rotation, and the copied files of an external store.
    /// </summary>
    [GeneratedRegex(
        @"^((admin|serving|front-proxy-client|store-peer|node-proxy|(store|node)-(client|serving))\.(crt|key)"
        + @"|rotation\.key|etcd-(ca|cert|key)file\.pem)\z")]
    private static partial Regex KeyFile();
}
