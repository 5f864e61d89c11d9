using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The file "succession": whether a restored or forced member replaces its former cluster, or is a copy beside it. The
/// first start decides that once, so a later outage of the former cluster does not turn a copy into its successor.
/// </summary>
/// <param name="Urls">The peer URLs at which the member replaces its former cluster; none for a copy.</param>
internal sealed record Succession(IReadOnlyList<string> Urls)
{
    public const string FileName = "succession";

    private const string SuccessorWord = "successor";
    private const string CopyWord = "copy";

    public static Succession Copy { get; } = new([]);

    public static Succession At(MemberFacts facts) => new([.. facts.AdvertisedUrls]);

    public static Succession? Read(IMemberNotes notes) => notes.Read(FileName) switch
    {
        null => null,
        [SuccessorWord, .. var urls] => new Succession(urls),
        _ => Copy,
    };

    /// <summary>
    /// Completes the decision of a restored member's first start. The member listens for a while, because the members
    /// of a working cluster call all their addresses. It is a copy if such a cluster expects a member at its own.
    /// </summary>
    public static StartDecision Decide(StartDecision decision, MemberFacts facts, Survey survey)
    {
        bool isFirstStart =
            facts is { IsRunning: false, Succession: null, Content: { HasEntries: false, Backup: not 0 } };
        bool begins = decision.Step == StartStep.Resume || decision.Case is StartCase.Founder or StartCase.Cofounder;
        if (!isFirstStart || !begins || facts.Options is not { ExpectsMembers: true, IsInMemory: false })
        {
            return decision;
        }

        if (survey.Waited < StartRules.ListeningTime)
        {
            return new StartDecision(StartCase.Listening);
        }

        MemberReport[] others =
        [
            .. survey.Replies.Select(static reply => reply.Report).DistinctBy(static each => (each.Cluster, each.Self))
                .Where(each => each.HasEntries && each.Generation.Backup != facts.Content.Backup),
        ];
        // A majority without a leader is only in the middle of an election.
        bool isCopy = Array.Exists(others, other => facts.FindPlace(other, survey) is not null
            && (other.HasLeader || 2 * others.Count(other.SharesGeneration) > other.Voters.Count()));
        return decision with { Succession = isCopy ? Copy : At(facts) };
    }

    public void Write(IMemberNotes notes) =>
        notes.Write(FileName, Urls.Count == 0 ? [CopyWord] : [SuccessorWord, .. Urls]);
}
