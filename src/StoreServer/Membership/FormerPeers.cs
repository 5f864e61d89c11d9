using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;
using Keelson.Store.SnapshotFiles;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The file "former-peers": the other members in a backup that was restored at one member's address. The first start
/// asks them whether their cluster still works. Their own calls may come too late, because a connection to a machine
/// that was switched off takes seconds to fail.
/// </summary>
internal static class FormerPeers
{
    public const string FileName = "former-peers";

    public static IReadOnlyList<EndpointUrl> Read(IMemberNotes notes) =>
        PeerUrls.Parse(notes.Read(FileName) ?? []) ?? [];

    /// <summary>Writes nothing elsewhere, so that a copy on other machines never calls the original.</summary>
    public static void Write(IDisk disk, SnapshotReader backup, IEnumerable<EndpointUrl> own)
    {
        ILookup<bool, string> isOwn = backup.ReadMembers().SelectMany(BackupMember.ReadPeerUrls)
            .ToLookup(url => PeerUrls.Overlap([url], own.Select(static each => $"{each}")));
        if (isOwn[true].Any() && isOwn[false].Any())
        {
            NoteFile.Write(disk, FileName, [.. isOwn[false]]);
        }
    }
}
