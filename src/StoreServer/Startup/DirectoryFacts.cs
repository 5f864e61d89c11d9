using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Startup;

/// <summary>Reads the <see cref="MemberFacts"/> of a member whose engine is closed. Changes nothing.</summary>
internal static class DirectoryFacts
{
    /// <exception cref="IOException">The identity of a member without others is damaged.</exception>
    public static MemberFacts Read(StoreServerOptions options, IMemberDirectory directory, IMemberNotes notes)
    {
        IReadOnlyList<Peer> peers =
            [.. PeersFile.Read(notes).UnionBy(PeersFile.ReadFile(options.PeersCopy), static peer => peer.Id)];
        MemberOrigin? origin = null;
        bool hasDamage = false;
        directory.Use(disk =>
        {
            origin = peers.Count == 0 || IdentityFile.IsWhole(disk) ? IdentityFile.TryRead(disk) : null;
            hasDamage = DamageNote.Read(disk) is not null;
        });
        var noted = CommitNote.Read(notes);
        if (origin is not null && noted?.Generation != origin.Generation.Id)
        {
            noted = null;
        }

        string[]? rejoin = notes.Read(RejoinRequest.FileName);
        StoreContent content = directory.ReadContent();
        var facts = new MemberFacts(options)
        {
            Path = directory.Path,
            Origin = origin,
            Own = Describe(origin, peers, options) with
            {
                Committed = noted?.Terms ?? CommittedTerms.None,
                HasEntries = content.HasEntries,
            },
            NotedCluster = ClusterNote.Read(notes),
            Content = content,
            Directory =
                origin is null || !content.HasFiles ? null : DirectoryIds.ReadOwn(notes, origin.Identity.Member),
            NotedGeneration = noted?.Generation,
            Peers = peers,
            HasDamage = hasDamage,
            Verdict = StartVerdict.Read(notes, origin),
            Succession = Succession.Read(notes),
            WantsRejoin = rejoin is not null,
            RejoinsAt = rejoin is [_, var url, ..] ? PeerUrls.Parse([url])?[0] : null,
        };
        return facts with { Loss = LostLog.Read(notes) ?? FindLoss(facts) ?? directory.FindLostHalf() };
    }

    private static string? FindLoss(MemberFacts facts)
    {
        if (facts.Peers.Count == 0)
        {
            return null;
        }

        if (facts.Origin is null)
        {
            return facts.Content.HasFiles
                ? $"this member's file \"{IdentityFile.FileName}\" is missing or damaged"
                : $"this member has had peers, but {facts.Path} has no data";
        }

        // The entry 1 of a restored state is in no log.
        long committed = facts.Own.Committed.Last.Index.Value;
        return !facts.Content.HasEntries && committed > 1
            ? $"member {facts.Own.Self} has committed entry {committed}, but has no log"
            : null;
    }

    private static MemberReport Describe(MemberOrigin? origin, IReadOnlyList<Peer> peers, StoreServerOptions options)
    {
        if (origin is null)
        {
            return new MemberReport();
        }

        var self = new Peer(origin.Identity.Member, options.InitialAdvertisePeerUrls);
        return origin.ToReport() with { Members = [.. peers.Append(self).Select(PeerUrls.ToMember)] };
    }
}
