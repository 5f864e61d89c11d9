using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The part of <see cref="StartRules"/> for a process that is about to replace a member that has run. A cluster that
/// the machine has left may still list it, and may be the one in its flags. So a list alone admits the process only
/// while no other cluster lists it too.
/// </summary>
internal static class ContestRules
{
    /// <summary>Null if the process may ask for the replacement now.</summary>
    public static StartDecision? Decide(MemberFacts facts, Survey survey, PeerReply home, StartDecision replacement)
    {
        bool isProven = facts.RejoinsAt is not null || JoinRules.IsNewMachine(facts) || facts.IsOf(home.Report);
        if (isProven || replacement.Step == StartStep.Stop)
        {
            return null;
        }

        if (facts is { Origin: not null, Verdict: not { EndsGeneration: true } } && !facts.BelongsTo(home.Report))
        {
            return new StartDecision(StartCase.NoMajority, StartAdvice.ListedByAnother(facts, home)) { Witness = home };
        }

        if (FindRivals(facts, survey, home.Report) is [_, ..] rivals)
        {
            string advice = StartAdvice.Contested(facts, [home, .. rivals]);
            return new StartDecision(StartCase.Contested, advice) { Witness = home, Postponed = replacement };
        }

        return survey.SinceFirstCluster < StartRules.ListeningTime
            ? new StartDecision(StartCase.Listening) { Witness = home, Postponed = replacement }
            : null;
    }

    /// <summary>
    /// The newest response of each other cluster that lists this process. A cluster without a leader counts, because
    /// the lost member may have been its leader. So does a cluster that has fallen silent.
    /// </summary>
    private static PeerReply[] FindRivals(MemberFacts facts, Survey survey, MemberReport home)
    {
        PeerReply[] heard = [.. survey.Replies, .. survey.EarlierReplies];
        return
        [
            .. from reply in heard
               where reply.Report.HasEntries && !reply.Report.SharesGeneration(home) && !facts.HasOutlived(reply.Report)
               group reply by (reply.Report.Cluster, reply.Report.Generation.Id) into replies
               let newest = replies.MaxBy(static reply => reply.Report.Seen)
               where facts.FindPlace(newest.Report, survey) is not null
               where !Array.Exists(heard, other => JoinRules.HasTakenOver(other, newest.Report))
               select newest,
        ];
    }
}
