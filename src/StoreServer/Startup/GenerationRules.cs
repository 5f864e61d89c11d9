using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The part of <see cref="StartRules"/> for a member that meets another generation: which of the two gives way? The
/// handshake keeps them apart in any case. These rules end the one that clients must no longer use.
/// </summary>
internal static class GenerationRules
{
    /// <summary>Null if the member goes on, and has nothing to say.</summary>
    /// <param name="fellows">The responses from its own generation.</param>
    /// <param name="strangers">Those from others.</param>
    public static StartDecision? Decide(MemberFacts facts, Survey survey, PeerReply[] fellows, PeerReply[] strangers)
    {
        // This member's own list may be from long ago.
        MemberReport[] ours = [facts.Own, .. fellows.Select(static reply => reply.Report)];
        MemberReport own = facts.Own with
        {
            Members = [.. ours.MaxBy(static report => report.Seen)!.Members.Select(each => WithOwnName(each, facts))],
            HasLeader = Array.Exists(ours, static report => report.HasLeader),
        };
        PeerReply? real = Array.Find(
            strangers, other => IsFalseStart(own, other.Report, other.Urls, facts) || HasLostRace(own, other.Report));
        if (real is not null)
        {
            return new StartDecision(StartCase.FalseStart, StartAdvice.FalseStart(facts, real)) { Witness = real };
        }

        // The members of a false start learn of it only while this one responds.
        PeerReply[] working =
        [
            .. strangers.Where(other => other.Report.HasLeader && !strangers.Any(each =>
                each.Report.SharesGeneration(other.Report)
                && IsFalseStart(each.Report, own, facts.AdvertisedUrls, facts))),
        ];
        if (Array.Find(working, other => Supersedes(other, own, facts)) is { } later)
        {
            bool isLeftOut =
                later.Report.Generation.Kind == GenerationKind.Forced && later.Report.Removed.Contains(own.Self);
            StartCase end = isLeftOut ? StartCase.LeftOut : StartCase.Superseded;
            return new StartDecision(end, StartAdvice.Superseded(facts, later, end)) { Witness = later };
        }

        if (own.HasLeader || facts.Options.ForceNewCluster || survey.Waited < StartRules.ListeningTime
            || working.Length == 0)
        {
            return null;
        }

        Member[] voters = [.. own.Members.Where(static member => !member.IsLearner)];
        int taken = voters.Count(voter => working.Any(other => PeerUrls.Overlap(voter.PeerURLs, [$"{other.Url}"])));
        return new StartDecision(
            taken > 0 && 2 * taken >= voters.Length ? StartCase.Outnumbered : StartCase.Intact,
            StartAdvice.Outnumbered(facts, working[0]));
    }

    /// <summary>A member may have got entries, and lost its majority before it could publish its name.</summary>
    private static Member WithOwnName(Member member, MemberFacts facts) =>
        member.ID == facts.Own.Self.Value && member.Name.Length == 0 && facts.Own.HasEntries
            ? new Member(member) { Name = facts.Options.Name }
            : member;

    /// <summary>
    /// Whether a cluster was founded by members that had only lost their disks: another cluster has worked with one of
    /// them, and has a member that the founders never met. Whoever changes the founded cluster's members has chosen it.
    /// </summary>
    /// <param name="realUrls">Where the other cluster's member is.</param>
    private static bool IsFalseStart(
        MemberReport founded, MemberReport real, IEnumerable<string> realUrls, MemberFacts facts)
    {
        bool hasMet = founded.FindAt(realUrls) is { } there && founded.HasRun(there.ID);
        return IsAsFounded(founded, facts.Options.InitialClusterToken) && !hasMet
            && real.HasEntries && (real.HasLeader || founded.IsYoung)
            && founded.Members.Any(member => founded.HasRun(member.ID) && real.FindAt(member.PeerURLs) is { } former
                && real.HasRun(former.ID) && (former.Name == member.Name || former.Name.Length == 0));
    }

    /// <summary>
    /// Whether no person has changed a cluster's members. Its ID is a hash of the founders' IDs, which are hashes of
    /// their URLs. A founder that was replaced automatically has another ID, but the same URLs.
    /// </summary>
    private static bool IsAsFounded(MemberReport cluster, string token)
    {
        return cluster is { Generation.Kind: GenerationKind.Founded, Dismissed.Count: 0 }
            && (Match(static each => new MemberId(each.ID))
                || Match(each => NodeIdentity.MemberOf(each.PeerURLs, token)));

        bool Match(Func<Member, MemberId> idOf) =>
            NodeIdentity.ClusterOf([.. cluster.Members.Select(idOf)]) == cluster.Cluster;
    }

    /// <summary>Whether this member was elected just as the other founders agreed on another generation.</summary>
    private static bool HasLostRace(MemberReport own, MemberReport other) =>
        own is { HasEntries: true, HasLeader: false, Committed.Last.Index.Value: <= 1 } && other.HasLeader
        && (own.Cluster, own.Generation.Backup) == (other.Cluster, other.Generation.Backup)
        && other.Founders.Contains(own.Self) && !other.HasRun(own.Self.Value);

    /// <summary>
    /// Whether a person has restored or forced this cluster on one of its own machines. A copy that was restored
    /// elsewhere, for a test, ends nothing, even if it calls. A restored master has another cluster ID and lists only
    /// itself, but it can respond only with a certificate from this cluster's own CA.
    /// </summary>
    private static bool Supersedes(PeerReply other, MemberReport own, MemberFacts facts) =>
        other.Report.Generation.Kind is GenerationKind.Restored or GenerationKind.Forced
        && other.Report.Generation.IsLaterThan(own.Generation)
        && (other.Report.Cluster == own.Cluster || other.Report.FindAt(facts.AdvertisedUrls) is not null
            || facts.Options.IsUnattended)
        && own.FindAt([$"{other.Url}"]) is { } former && own.HasRun(former.ID);
}
