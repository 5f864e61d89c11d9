using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>The part of <see cref="StartRules"/> for a member that knows who it was: may it still be that?</summary>
internal static class ResumeRules
{
    public static StartDecision Decide(MemberFacts facts, Survey survey)
    {
        PeerReply[] fellows = [.. survey.Replies.Where(reply => reply.Report.SharesGeneration(facts.Own))];
        PeerReply[] strangers = [.. survey.Replies.Except(fellows).Where(static reply => !reply.Report.IsUndecided)];
        return FindOwnFault(facts, fellows)
            ?? FindRemoval(facts, survey, fellows)
            ?? FindBetterStart(facts, survey, fellows)
            ?? FindLostRace(facts, fellows, strangers)
            ?? GenerationRules.Decide(facts, survey, fellows, strangers)
            ?? DivergenceRules.Advise(facts, survey, fellows)
            ?? Resume(facts, survey);
    }

    private static StartDecision Resume(MemberFacts facts, Survey survey)
    {
        // A founder that asks first takes the others' generation without opening its engine twice.
        if (facts is { IsRunning: false, Content.HasEntries: false, Own.Founders.Count: > 1 }
            && ReferenceEquals(survey, Survey.None))
        {
            return new StartDecision(StartCase.Listening);
        }

        return new StartDecision(facts.HasDamage ? StartCase.Damaged : StartCase.Intact);
    }

    private static StartDecision? FindOwnFault(MemberFacts facts, PeerReply[] fellows)
    {
        MemberReport own = facts.Own;
        if (!own.HasEntries)
        {
            PeerReply? witness = Array.Find(fellows, reply => reply.Report.HasRun(own.Self.Value, facts.Directory));
            return witness is null && !facts.IsDistrusted
                ? null
                : new StartDecision(StartCase.Forgetful, StartAdvice.HasRun(own.Self)) { Witness = witness };
        }

        return DivergenceRules.Decide(facts, fellows);
    }

    private static StartDecision? FindRemoval(MemberFacts facts, Survey survey, PeerReply[] fellows)
    {
        MemberId self = facts.Own.Self;
        PeerReply? witness =
            fellows.Where(reply => KnowsRemoval(reply.Report)).MaxBy(static reply => reply.Report.Seen);
        MemberReport report = witness?.Report ?? facts.Own;
        if (!KnowsRemoval(report))
        {
            return null;
        }

        // Earlier releases record no reason for a removal, but only a replacement leaves a member at the address.
        bool isReplaced = !report.Dismissed.Contains(self)
            && (facts.FindPlace(report, survey) is not null || report.Members.Any(IsNamesake));
        return isReplaced
            ? new StartDecision(StartCase.Replaced, StartAdvice.Replaced(self)) { Witness = witness }
            : new StartDecision(StartCase.Removed, StartAdvice.Removed(facts)) { Witness = witness };

        bool IsNamesake(Member member) => member.Name == facts.Options.Name;

        bool KnowsRemoval(MemberReport each) =>
            each.Removed.Contains(self) && !each.Committed.Contradicts(facts.Own.Committed);
    }

    /// <summary>
    /// A founder may be elected just as the others agree on another generation. It has served nobody.
    /// </summary>
    private static StartDecision? FindLostRace(MemberFacts facts, PeerReply[] fellows, PeerReply[] strangers)
    {
        MemberReport own = facts.Own;
        if (own is not { HasEntries: true, HasLeader: false, Committed.Last.Index.Value: <= 1 }
            || Array.Exists(fellows, static reply => reply.Report.HasLeader))
        {
            return null;
        }

        PeerReply? winner = Array.Find(strangers, reply => reply.Report is { HasLeader: true } other
            && (own.Cluster, own.Generation.Backup) == (other.Cluster, other.Generation.Backup)
            && other.IsUnusedFounder(own.Self.Value));
        return winner is null
            ? null
            : new StartDecision(StartCase.FalseStart, StartAdvice.FalseStart(facts, winner)) { Witness = winner };
    }

    /// <summary>
    /// A member without entries has promised nothing, so what it did while nobody responded is undone.
    /// </summary>
    private static StartDecision? FindBetterStart(MemberFacts facts, Survey survey, PeerReply[] fellows)
    {
        if (facts.Own.HasEntries || facts.Own.HasLeader
            || Array.Exists(fellows, static reply => reply.Report.HasLeader))
        {
            return null;
        }

        if (FoundingRules.FindCofounder(facts, survey) is { } cofounder)
        {
            return cofounder;
        }

        // A person has restored that data on purpose, so only a person gives it up.
        if (facts.Content.Backup != 0)
        {
            return null;
        }

        PeerReply? home = JoinRules.FindHome(facts, survey);
        // A machine that was added to one cluster is still called by the one that it has left.
        bool hasLeftIt = home is { IsNamed: false } && facts.Own.Founders.Count == 0;
        return home is null || hasLeftIt || home.Report.SharesGeneration(facts.Own)
            ? null
            : new StartDecision(StartCase.FalseStart, StartAdvice.FalseStart(facts, home)) { Witness = home };
    }
}
