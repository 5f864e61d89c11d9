using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// Decides what a member does, from its directory and its peers' responses. A member asks before its engine opens
/// (<see cref="MemberStartup"/>), and again whenever it has cause for doubt (<see cref="MemberWatch"/>). Pure.
/// </summary>
/// <remarks>
/// No member stops because of silence. A generation that was founded in silence ends when a member of the real cluster
/// responds, and whatever a response has shown is kept as a <see cref="StartVerdict"/>.
/// </remarks>
internal static class StartRules
{
    /// <summary>
    /// Members call each other at least once a second, so a process that listens this long hears them.
    /// </summary>
    public static readonly TimeSpan ListeningTime = TimeSpan.FromMilliseconds(1200);

    public static StartDecision Decide(MemberFacts facts, Survey survey) =>
        Succession.Decide(DecideCase(facts, survey), facts, survey);

    /// <summary>A replica is removed when it is not wanted, and is started only when it is wanted again.</summary>
    public static bool GoesOnAfter(StartDecision decision, StoreServerOptions options) =>
        decision.Step != StartStep.Stop || (decision.Case == StartCase.Removed && options.Replicas is not null);

    private static StartDecision DecideCase(MemberFacts facts, Survey survey)
    {
        if (facts.Options.ForceNewCluster && !facts.IsRunning && DecideForced(facts, survey) is { } forced)
        {
            return forced;
        }

        if (facts.Verdict is { } verdict && !facts.WantsRejoin)
        {
            var earlier = new StartDecision(verdict.Case, verdict.Reason);
            if (!GoesOnAfter(earlier, facts.Options))
            {
                return earlier;
            }
        }

        if (facts is { Origin: not null, Loss: null, Verdict: null, WantsRejoin: false })
        {
            return ResumeRules.Decide(facts, survey);
        }

        return FoundingRules.RefuseData(facts, survey)
            ?? FoundingRules.FindCofounder(facts, survey)
            ?? JoinRules.Decide(facts, survey)
            ?? FoundingRules.Decide(facts, survey);
    }

    /// <summary>Null if the directory has never had a member, or if the flag is left from an earlier start.</summary>
    private static StartDecision? DecideForced(MemberFacts facts, Survey survey)
    {
        bool hadCluster = facts.Peers.Count > 0 || facts.Loss is not null || facts.Verdict is not null;
        bool hasData = facts.Content.HasEntries || facts.Content.Backup != 0;
        if (hadCluster && !hasData)
        {
            return new StartDecision(StartCase.WrongData, StartAdvice.NothingToForce(facts));
        }

        // The others would begin without this member, and both sides would accept writes.
        if (facts is { Content: { HasEntries: false, Backup: not 0 }, Origin.FirstMembers.Count: > 1 })
        {
            return new StartDecision(StartCase.WrongData, StartAdvice.RestoredAmongOthers(facts));
        }

        // A flag that was forgotten under 0.6.0, or that a deployment tool has put back, comes without a ForceNote.
        if (facts is { Own.Generation.Kind: GenerationKind.Forced, Peers.Count: > 0, Verdict: null }
            && !facts.Options.IsForceTransient)
        {
            MemberReport[] fellows = [.. survey.Members.Where(facts.IsOf)];
            if (fellows.Any(each => each.WorksWith(fellows) && facts.FindPlace(each, survey) is not null))
            {
                return null;
            }

            if (survey.Waited < ListeningTime)
            {
                return new StartDecision(StartCase.Listening);
            }
        }

        return facts.Origin is not null || hadCluster ? new StartDecision(StartCase.Forced) : null;
    }
}
