using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The file "succession": whether a restored or forced member replaces its former cluster, or is a copy beside it. It
/// is recorded, so that a later outage of the former cluster does not turn a copy into its successor.
/// </summary>
/// <param name="Urls">The peer URLs at which the member replaces its former cluster; none for a copy.</param>
internal sealed record Succession(IReadOnlyList<string> Urls)
{
    public const string FileName = "succession";

    private const string SuccessorWord = "successor";
    private const string CopyWord = "copy";

    public static Succession Copy { get; } = new([]);

    public bool IsCopy => Urls.Count == 0;

    public static Succession At(MemberFacts facts) => new([.. facts.AdvertisedUrls]);

    public static Succession? Read(IMemberNotes notes) => notes.Read(FileName) switch
    {
        null => null,
        [SuccessorWord, .. var urls] => new Succession(urls),
        _ => Copy,
    };

    /// <summary>
    /// Completes the decision of a start that would claim the place of a former cluster. The member listens for a
    /// while, because the members of a working cluster call all their addresses. It is a copy if such a cluster expects
    /// a member at its own.
    /// </summary>
    public static StartDecision Decide(StartDecision decision, MemberFacts facts, Survey survey)
    {
        if (facts is not { IsRunning: false, Options: { ExpectsMembers: true, IsInMemory: false } }
            || !WouldClaim(decision, facts))
        {
            return decision;
        }

        ILookup<bool, MemberReport> heard = survey.Members.ToLookup(each => IsFellow(each, facts));
        bool isInUse = facts.Succession is not null && heard[true].Any(static fellow => fellow.HasLeader);
        if (isInUse)
        {
            return decision;
        }

        if (survey.Waited < StartRules.ListeningTime)
        {
            return new StartDecision(StartCase.Listening);
        }

        bool isCopy = heard[false]
            .Any(other => facts.FindPlace(other, survey) is not null && other.WorksWith(heard[false]));
        return decision with { Succession = isCopy ? Copy : At(facts) };
    }

    /// <summary>
    /// Whether a cluster was already working when a restored member restarted. The member may have heard nothing then,
    /// because its network was not up yet.
    /// </summary>
    public static bool WasWorking(MemberReport cluster, MemberReport restored) =>
        cluster.HasLeader && cluster.SinceFirstLeader > restored.SinceRestart;

    /// <summary>Whether a running successor has learned that it has restarted beside its former cluster.</summary>
    public static bool TurnsOutACopy(MemberFacts facts, Survey survey) => facts.Own.IsSuccessor
        && survey.Replies.Select(static reply => reply.Report).Any(other =>
            facts.Own.DescendsFrom(other) && facts.FindPlace(other, survey) is not null
            && WasWorking(other, facts.Own));

    public void Write(IMemberNotes notes) =>
        notes.Write(FileName, IsCopy ? [CopyWord] : [SuccessorWord, .. Urls]);

    /// <summary>
    /// A restored successor asks again at each start, because people give restores up and go back to the former
    /// cluster. To force a member that has served is a command, which removes the others for good, as in etcd. But a
    /// copy is also forced only to look at its data.
    /// </summary>
    private static bool WouldClaim(StartDecision decision, MemberFacts facts)
    {
        bool isUnusedRestore = facts is { Succession: null, Content: { HasEntries: false, Backup: not 0 } };
        if (decision.Case == StartCase.Forced)
        {
            return isUnusedRestore || facts.Succession is { IsCopy: true };
        }

        bool begins = decision.Step == StartStep.Resume || decision.Case is StartCase.Founder or StartCase.Cofounder;
        return begins && (isUnusedRestore
            || facts is { Succession.IsCopy: false, Own.Generation.Kind: not GenerationKind.Forced });
    }

    /// <summary>
    /// A cluster that has run at this address before its first start is no part of this restore, even if it began
    /// with the same data.
    /// </summary>
    private static bool IsFellow(MemberReport other, MemberFacts facts) => facts.Succession is not null
        ? other.SharesGeneration(facts.Own)
        : other.Generation.Backup == facts.Content.Backup && !other.HasRunAt(facts.AdvertisedUrls);
}
