using Keelson.Base.Identity;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The part of <see cref="StartRules"/> for a process that is about to take a place in a cluster's list. A cluster that
/// the machine has left may still list it, and may be the one in its flags. So a list alone admits the process only if
/// no other cluster has listed it too.
/// </summary>
internal static class ContestRules
{
    /// <summary>
    /// Longer than <see cref="StartRules.ListeningTime"/>, because this machine may just have been off. A call to it
    /// then waits for its timeout, in the last two seconds of which Linux sends no packet, and for up to a second more.
    /// </summary>
    private static readonly TimeSpan ListeningTime = TimeSpan.FromMilliseconds(3500);

    /// <summary>
    /// Null unless the process has noted a contest that no person has decided. It proves nothing that a cluster falls
    /// silent or removes the member, since a member is also removed in order to be added again.
    /// </summary>
    public static StartDecision? Recall(MemberFacts facts, Survey survey, PeerReply? home) =>
        facts.Verdict is { Case: StartCase.Contested } noted && !IsChosen(facts, survey, home)
            ? new StartDecision(StartCase.Contested, noted.Reason)
            : null;

    /// <summary>Null if the process may take the place now.</summary>
    public static StartDecision? Decide(MemberFacts facts, Survey survey, PeerReply home, StartDecision joining)
    {
        bool isProven = IsChosen(facts, survey, home) || JoinRules.IsNewMachine(facts) || facts.IsOf(home.Report);
        if (isProven || joining.Step == StartStep.Stop)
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
            return new StartDecision(StartCase.Contested, advice)
            {
                Witness = home,
                Postponed = joining,
                NeedsChoice = !rivals.Append(home).Any(each => MayBeFalseStart(facts, each.Report)),
            };
        }

        return survey.SinceFirstCluster < ListeningTime
            ? new StartDecision(StartCase.Listening) { Witness = home, Postponed = joining }
            : null;
    }

    /// <summary>A young cluster that lists this process only as a founder may still give itself up.</summary>
    private static bool MayBeFalseStart(MemberFacts facts, MemberReport cluster) =>
        cluster is { IsYoung: true, Generation.Kind: GenerationKind.Founded }
        && cluster.FindAt(facts.AdvertisedUrls) is { } place && cluster.IsUnusedFounder(place.ID);

    /// <summary>
    /// Whether a person has named a cluster, or has added this machine to one. A place that only the flags of a
    /// founding or a restore have made does not count, because those flags may be old.
    /// </summary>
    private static bool IsChosen(MemberFacts facts, Survey survey, PeerReply? home) => facts.RejoinsAt is not null
        || (home is not null && facts.FindPlace(home.Report, survey) is { } place && !home.Report.HasRun(place.ID)
            && !survey.Replies.Any(reply => reply.Report.Founders.Contains(new MemberId(place.ID))));

    /// <summary>
    /// The newest response of each other cluster that lists this process, also if it has fallen silent since. A cluster
    /// without a leader counts if the flags fit it, because the lost member may have been its leader.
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
               let place = facts.FindPlace(newest.Report, survey)
               where place is not null
               where replies.Any(static reply => reply.Report.HasLeader || reply.IsNamed)
                   || JoinRules.IsCalledHome(facts, newest.Report, place)
               where !Array.Exists(heard, other => JoinRules.HasTakenOver(other, newest.Report))
               select newest,
        ];
    }
}
