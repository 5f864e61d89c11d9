using Keelson.Base.Identity;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The part of <see cref="StartRules"/> for a member whose committed entries a leader of its generation contradicts.
/// Either side has writes that the other lacks, and the one with a majority goes on.
/// </summary>
/// <remarks>
/// A leader does not always prove a majority. A disk that was set back to before its cluster grew has the voters of
/// that time, and its member may even lead alone.
/// </remarks>
internal static class DivergenceRules
{
    /// <summary>Null unless the member must give way.</summary>
    public static StartDecision? Decide(MemberFacts facts, PeerReply[] fellows) =>
        ListRivals(facts, fellows).FirstOrDefault(rival => HasMajority(rival.Report, facts)) is { } leader
            ? new StartDecision(StartCase.Diverged, StartAdvice.Diverged(facts.Own, leader)) { Witness = leader }
            : null;

    /// <summary>Only a person knows whether the other members of a side without a leader will return.</summary>
    public static StartDecision? Advise(MemberFacts facts, Survey survey, PeerReply[] fellows) =>
        !facts.Own.HasLeader && survey.Waited >= StartRules.ListeningTime
            && ListRivals(facts, fellows).FirstOrDefault() is { } leader
            ? new StartDecision(StartCase.Intact, StartAdvice.DivergedFromFew(facts, leader))
            : null;

    private static IEnumerable<PeerReply> ListRivals(MemberFacts facts, PeerReply[] fellows) => fellows.Where(
        reply => facts.Own.HasEntries && reply.Report.Leads && reply.Report.Committed.Contradicts(facts.Own.Committed));

    private static bool HasMajority(MemberReport leader, MemberFacts facts)
    {
        // After a crash, the state may be older than the file of peers.
        MemberReport own = facts.Own with
        {
            Members = [.. facts.Own.Members.UnionBy(facts.Peers.Select(PeerUrls.ToMember), static each => each.ID)],
        };
        if (HasOutgrown(leader, own))
        {
            return true;
        }

        return 2 * own.Members.Count(member => IsVoterOrGone(leader, member.ID)) > own.Members.Count
            && !(own.HasLeader && HasOutgrown(own, leader));
    }

    /// <summary>Whether one side knows of all the other's members, and has a voter more.</summary>
    private static bool HasOutgrown(MemberReport one, MemberReport other) =>
        other.Members.All(member => IsVoterOrGone(one, member.ID) || one.Members.Any(each => each.ID == member.ID))
        && one.Members.Any(member => !member.IsLearner && !IsVoterOrGone(other, member.ID));

    private static bool IsVoterOrGone(MemberReport report, ulong id) =>
        report.Members.Any(member => member.ID == id && !member.IsLearner) || report.Removed.Contains(new MemberId(id));
}
