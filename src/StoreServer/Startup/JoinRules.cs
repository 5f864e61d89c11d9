using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The part of <see cref="StartRules"/> for a process that looks for its place in an existing cluster.
/// </summary>
internal static class JoinRules
{
    /// <summary>Null if no cluster has responded.</summary>
    public static StartDecision? Decide(MemberFacts facts, Survey survey)
    {
        PeerReply? home = FindHome(facts, survey);
        if (ContestRules.Recall(facts, survey, home) is { } contest)
        {
            return contest;
        }

        if (home is null)
        {
            return null;
        }

        MemberReport cluster = home.Report;
        MemberReport[] reports =
            [.. survey.Replies.Select(static reply => reply.Report).Where(cluster.SharesGeneration)];
        bool isOwn = facts.IsOf(cluster);
        bool mayHaveLeader = Array.Exists(reports, static report => report.HasLeader);
        if (facts is { Origin: not null, Content.HasEntries: true, Verdict: null, WantsRejoin: false } && !isOwn)
        {
            StartCase end = mayHaveLeader ? StartCase.Outnumbered : StartCase.NoMajority;
            return new StartDecision(end, $"{facts.Loss}, and {StartAdvice.Outnumbered(facts, home)}");
        }

        if (facts.FindPlace(cluster, survey) is not { } place)
        {
            return DecideUnlisted(facts, survey, home, mayHaveLeader);
        }

        if (survey.FindAt(place.PeerURLs) is { Report.IsUndecided: false } rival)
        {
            return new StartDecision(StartCase.SecondProcess, StartAdvice.SecondProcess(facts, place, rival));
        }

        if (Array.Exists(reports, report => report.HasRun(place.ID)) || (isOwn && place.ID == facts.Own.Self.Value))
        {
            StartDecision replacement = DecideReplacement(facts, place) with { Witness = home, Place = place };
            return ContestRules.Decide(facts, survey, home, replacement) ?? replacement;
        }

        // Without a leader the list may be old, and a member that knows better may be about to call.
        if (!mayHaveLeader && survey.Waited < StartRules.ListeningTime)
        {
            return new StartDecision(StartCase.Listening);
        }

        var added = new StartDecision(StartCase.Added)
        {
            Witness = home,
            Place = place,
            KeepsWrites = MayHaveLostWrites(facts, cluster),
        };
        return ContestRules.Decide(facts, survey, home, added) ?? added;
    }

    /// <summary>The newest response of the cluster to which this process most likely belongs.</summary>
    public static PeerReply? FindHome(MemberFacts facts, Survey survey)
    {
        var clusters =
            from reply in survey.Replies
            where reply.Report.HasEntries || reply.Report.Generation.Kind == GenerationKind.Restored
            where !facts.HasOutlived(reply.Report)
            group reply by (reply.Report.Cluster, reply.Report.Generation.Id) into replies
            let newest = replies.MaxBy(static reply => (reply.Report.Leads, reply.Report.Seen))
            let place = facts.FindPlace(newest.Report, survey)
            let hasLeader = replies.Any(static reply => reply.Report.HasLeader)
            let isNamed = replies.Any(static reply => reply.IsNamed)
            where isNamed || IsCalledHome(facts, newest.Report, place)
            where !facts.WantsRejoin || replies.Any(reply => MayRejoin(facts, reply))
            where hasLeader || !survey.Replies.Any(other => HasTakenOver(other, newest.Report))
            orderby facts.WantsRejoin && newest.Report.SharesGeneration(facts.Own) descending,
                hasLeader && (place is not null || facts.WantsRejoin) descending,
                place is not null descending,
                hasLeader descending,
                // Of two clusters that expect it, the one to which a person has added it last has not seen it run.
                place is not null && !newest.Report.HasRun(place.ID) descending,
                facts.IsOf(newest.Report) descending,
                isNamed descending,
                replies.Any(reply => reply.Url == facts.Verdict?.Witness) descending,
                newest.Report.Lineage.Count descending,
                newest.Report.Generation.Id
            select newest;
        return clusters.FirstOrDefault();
    }

    /// <summary>
    /// Whether a person has asked for this process to become a member, so that it needs no `member add`.
    /// </summary>
    public static bool MayAddItself(MemberFacts facts) =>
        facts.WantsRejoin || facts.Options.Replicas is not null || IsNewMachine(facts);

    public static bool IsNewMachine(MemberFacts facts) =>
        facts is { Options.Introducers.Count: > 0, Origin: null, Loss: null };

    /// <summary>Nobody should be told to force, or to join, a cluster that has been restored or forced since.</summary>
    public static bool HasTakenOver(PeerReply other, MemberReport cluster) =>
        other.Report is { HasLeader: true, IsSuccessor: true } && other.Report.DescendsFrom(cluster)
        && cluster.FindAt([$"{other.Url}"]) is not null;

    /// <summary>A member adds itself only to its own cluster, or to one that a person has named.</summary>
    private static bool MayRejoin(MemberFacts facts, PeerReply reply) => facts.RejoinsAt is { } named
        ? reply.Url == named
        : facts.BelongsTo(reply.Report) || facts.Options.Replicas is not null;

    /// <summary>
    /// Whether a cluster that only calls is this process's own. It may mean another machine, which had the address
    /// before. And if it has never seen this machine's present flags, it is a cluster that the machine has left.
    /// After a contest the flags show nothing, and <see cref="ContestRules"/> waits for a person's choice.
    /// </summary>
    public static bool IsCalledHome(MemberFacts facts, MemberReport caller, Member? place)
    {
        bool hasLeft = facts.Contacts.Count > 0 && caller.Cluster != facts.Cluster && caller.Foundable.Count > 0
            && !caller.HasFlagsOf(NodeIdentity.Of(facts.Options).Cluster) && facts.Verdict?.Case != StartCase.Contested;
        return !hasLeft && !IsNewMachine(facts) && (place?.Name is "" || place?.Name == facts.Options.Name);
    }

    private static StartDecision DecideUnlisted(MemberFacts facts, Survey survey, PeerReply home, bool mayHaveLeader)
    {
        if (IsNewMachine(facts)
            && home.Report.Members.FirstOrDefault(each => each.Name == facts.Options.Name) is { } twin)
        {
            return new StartDecision(StartCase.SecondProcess, StartAdvice.NameIsTaken(twin));
        }

        if (MayAddItself(facts))
        {
            return new StartDecision(StartCase.Applicant) { Witness = home };
        }

        if (!mayHaveLeader)
        {
            return new StartDecision(StartCase.NoMajority, StartAdvice.NoLeader(facts));
        }

        return survey.Waited < StartRules.ListeningTime
            ? new StartDecision(StartCase.Listening)
            : new StartDecision(StartCase.NotAdded, StartAdvice.NotAdded(facts, home));
    }

    private static StartDecision DecideReplacement(MemberFacts facts, Member place)
    {
        string cause = facts.Loss ?? facts.Verdict?.Reason ?? StartAdvice.HasRun(new MemberId(place.ID));
        if (facts.WantsRejoin || IsNewMachine(facts))
        {
            return new StartDecision(StartCase.Applicant);
        }

        if (!facts.Options.ReplacesMembers)
        {
            return new StartDecision(StartCase.ReplacementOff, StartAdvice.ReplacementOff(facts, cause));
        }

        return facts.Verdict is { Case: StartCase.Replaced or StartCase.Diverged or StartCase.FalseStart } verdict
            ? new StartDecision(verdict.Case, cause)
            : new StartDecision(StartCase.Forgetful, cause);
    }

    private static bool MayHaveLostWrites(MemberFacts facts, MemberReport cluster)
    {
        bool isOfAnother = facts.Origin is null
            ? facts.NotedGeneration is { } noted && noted != cluster.Generation.Id
            : !cluster.SharesGeneration(facts.Own);
        return facts.Content.HasEntries && (isOfAnother || facts.Verdict?.Case == StartCase.Diverged
            || facts.Own.Committed.Contradicts(cluster.Committed));
    }
}
