using Keelson.Base.Identity;
using Keelson.Etcd;

namespace Keelson.StoreServer.Startup;

/// <summary>The result of <see cref="StartRules.Decide"/>.</summary>
/// <param name="Reason">For people: what was found, and what to do. Empty if there is nothing to say.</param>
internal sealed record StartDecision(StartCase Case, string Reason = "")
{
    /// <summary>The response on which the decision rests. The member joins or asks that one's cluster.</summary>
    public PeerReply? Witness { get; init; }

    /// <summary>The witness's member at this process's address.</summary>
    public Member? Place { get; init; }

    /// <summary>The first voters, for a member that is one of them.</summary>
    public IReadOnlyList<MemberId> Founders { get; init; } = [];

    /// <summary>Whether the directory may have committed writes that the joined cluster lacks.</summary>
    public bool KeepsWrites { get; init; }

    /// <summary>What a restored member has found at its first start; null at all other starts.</summary>
    public Succession? Succession { get; init; }

    /// <summary>
    /// The decision that waits, because another cluster may list this process. Its verdict holds at once, so that the
    /// process founds no cluster if the witness falls silent.
    /// </summary>
    public StartDecision? Postponed { get; init; }

    /// <summary>Whether this is a contest that only a person can end.</summary>
    public bool NeedsChoice { get; init; }

    public StartStep Step => Case switch
    {
        StartCase.Intact or StartCase.Rivalled => StartStep.Resume,
        StartCase.Damaged => StartStep.Repair,
        StartCase.Founder or StartCase.Forced => StartStep.Found,
        StartCase.Cofounder or StartCase.Added or StartCase.Applicant => StartStep.Join,
        StartCase.Forgetful or StartCase.Replaced or StartCase.Diverged or StartCase.FalseStart => StartStep.Replace,
        StartCase.Listening or StartCase.NoMajority or StartCase.Contested => StartStep.Wait,
        _ => StartStep.Stop,
    };

    /// <summary>Whether the cluster has removed the member. It then ends with success, as etcd's does.</summary>
    public bool IsRemoval => Case is StartCase.Removed or StartCase.LeftOut;

    /// <summary>Whether the decision must hold at later starts too, when the witness may be silent.</summary>
    public bool IsVerdict => Step == StartStep.Replace || IsRemoval || Case == StartCase.Superseded;
}
