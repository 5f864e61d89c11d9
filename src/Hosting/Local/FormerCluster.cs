using Keelson.Hosting.Local.Life;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Membership;

namespace Keelson.Hosting.Local;

/// <summary>
/// How a restored master reaches the masters and arbiters from before the restore that have not rejoined yet. They may
/// have other CAs, so it keeps a certificate of theirs.
/// </summary>
/// <param name="directory">Holds the folder.</param>
internal sealed class FormerCluster(string directory)
{
    public const string FolderName = "former-cluster";

    private static readonly HintFile Members = new("members");

    /// <summary>A machine that has been away for this long is gone, and need not slow each status down.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromDays(30);

    public string Folder { get; } = Path.Combine(directory, FolderName);

    /// <param name="keys">A data directory or an unpacked backup with that cluster's CAs.</param>
    public void Create(string keys, DateTimeOffset now)
    {
        PrivateFiles.CreateDirectory(Folder);
        PrivateFiles.CreateDirectory(Path.Combine(Folder, "pki"));
        ArbiterFiles.Install(
            Folder, ArbiterFiles.Create(name => File.ReadAllText(Path.Combine(keys, "pki", name)), now));
    }

    /// <summary>Their peer URLs.</summary>
    public string[] ListMembers(DateTimeOffset now) =>
        Members.IsIn(Folder) && now - File.GetLastWriteTimeUtc(Members.PathIn(Folder)) < AgeMax
            ? [.. Members.Read(Folder).Where(static url => Uri.TryCreate(url, UriKind.Absolute, out _))]
            : [];

    public void KeepMembers(IEnumerable<string> urls) => Members.Write(Folder, urls);

    /// <inheritdoc cref="MachineRequests.CallAsync"/>
    public Task<byte[]?> AskAsync(string url, string path, CancellationToken cancellation) =>
        new MachineRequests(ArbiterFiles.PeerSecurityOf(Folder, isArbiter: true)).CallAsync(url, path, cancellation);

    /// <param name="root">A folder of the directory that has it; empty for the directory itself.</param>
    public static void Delete(IMachineFiles files, string root = "")
    {
        string folder = Path.Combine(root, FolderName);
        files.Delete(Path.Combine(folder, Members.Name));
        OwnFiles.DeleteMembership(files, folder);
        files.Delete(folder);
    }

    public void Delete() => Delete(new MachineFolder(directory));
}
