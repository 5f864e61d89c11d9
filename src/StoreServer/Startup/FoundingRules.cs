using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Startup;

/// <summary>
/// The part of <see cref="StartRules"/> that begins a cluster. Only here do flags say who a member is.
/// </summary>
/// <remarks>
/// Each founder, and each member that is restored, may draw a generation of its own. While it has no entries, it
/// exchanges that for one that has entries or began earlier, so they all end up with the same.
/// </remarks>
internal static class FoundingRules
{
    /// <summary>A process that may only join ends after this long without a response, as etcd's does.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A store that was alone may become only the sole founder. Among others it would be outvoted, and its data
    /// replaced by theirs.
    /// </summary>
    public static StartDecision? RefuseData(MemberFacts facts, Survey survey)
    {
        if (!HasLooseData(facts))
        {
            return null;
        }

        StoreServerOptions options = facts.Options;
        if (options.Replicas is { } replicas)
        {
            bool isFirst = replicas[0] == options.Name;
            return isFirst && survey.Replies.All(static reply => reply.Report.IsUndecided)
                ? null
                : new StartDecision(StartCase.WrongData, StartAdvice.ReplicaHasData(facts, isFirst));
        }

        return facts.Content.HasEntries && (MayOnlyJoin(options) || InitialMembers.Of(options).Count > 1)
            ? new StartDecision(StartCase.WrongData, StartAdvice.WasAlone(facts, MayOnlyJoin(options)))
            : null;
    }

    /// <summary>Null unless another founder of the same cluster, with the same data, has a better generation.</summary>
    public static StartDecision? FindCofounder(MemberFacts facts, Survey survey)
    {
        bool isResuming = facts is { Origin: not null, Verdict: null, WantsRejoin: false, Loss: null };
        bool mayFound = isResuming ? facts.Own.Founders.Count > 0 : MayFound(facts, survey);
        if (facts.Content.HasEntries || !mayFound)
        {
            return null;
        }

        MemberId self = isResuming ? facts.Own.Self : NodeIdentity.Of(facts.Options).Member;
        PeerReply? home = facts.Content.Backup == 0 ? JoinRules.FindHome(facts, survey) : null;
        bool isFree = !isResuming || IsRestoredAgain(facts.Own, survey);
        var generations =
            from reply in survey.Replies
            where !reply.Report.IsUndecided && (home is null || home.Report.SharesGeneration(reply.Report))
            group reply by reply.Report.Generation into replies
            let founder = replies.FirstOrDefault(reply => ShareFounders(facts, reply.Report, isResuming).Contains(self))
            where founder is not null && !replies.Any(reply => HasNoPlaceFor(reply.Report, self, facts.Directory))
            where !IsRestoredAgain(founder.Report, survey)
            let hasEntries = replies.Any(static reply => reply.Report.HasEntries)
            where hasEntries || isFree || RankOf(replies.Key).CompareTo(RankOf(facts.Own.Generation)) <= 0
            orderby replies.Any(static reply => reply.Report.HasLeader) descending,
                hasEntries descending, RankOf(replies.Key)
            select founder;
        if (generations.FirstOrDefault() is not { } best || best.Report.SharesGeneration(facts.Own))
        {
            return null;
        }

        return new StartDecision(StartCase.Cofounder, "the other founders have chosen another generation")
        {
            Witness = best,
            Place = new Member { ID = self.Value },
            Founders = ShareFounders(facts, best.Report, isResuming),
        };
    }

    /// <summary>Decides for a process without an identity to which no cluster has responded.</summary>
    public static StartDecision Decide(MemberFacts facts, Survey survey)
    {
        StoreServerOptions options = facts.Options;
        if (survey.OtherVersion is { } otherVersion)
        {
            return new StartDecision(StartCase.NoResponse, otherVersion);
        }

        if (!MayFound(facts, survey))
        {
            return DecideWithoutCluster(facts, survey);
        }

        IReadOnlyList<InitialMember> named = InitialMembers.Of(options);
        MemberId self = NodeIdentity.Of(options).Member;
        bool haveAllResponded = named.All(member => member.Id == self || survey.FindAt(member.PeerUrls) is not null);
        bool waits = options.Replicas is { } replicas
            ? ReferenceEquals(survey, Survey.None) || !haveAllResponded || replicas[0] != options.Name
            : survey.Waited < StartRules.ListeningTime && MustListen(facts, named, haveAllResponded);
        if (waits)
        {
            return new StartDecision(StartCase.Listening, StartAdvice.AwaitsFounders(facts, survey, haveAllResponded));
        }

        // Empty replicas could outvote the one that has data, so that one begins alone, and the others join it.
        bool isAlone = options.Replicas is not null && HasLooseData(facts);
        return new StartDecision(StartCase.Founder)
        {
            Founders = isAlone ? [self] : [.. named.Select(static member => member.Id)],
        };
    }

    /// <summary>Whether the directory has a store that never was a member's.</summary>
    public static bool HasLooseData(MemberFacts facts) =>
        facts is { Origin: null, Loss: null, Verdict: null, WantsRejoin: false }
        && (facts.Content.HasEntries || facts.Content.Backup != 0);

    /// <summary>Unused generations are all alike, so any order serves on which all founders agree.</summary>
    private static (long, ulong) RankOf(Generation generation) => (generation.Began, generation.Id);

    private static bool MayOnlyJoin(StoreServerOptions options) => options.InitialClusterState == "existing"
        || options.Introducers.Count > 0 || InitialClusterText.FindMismatch(options) is not null;

    /// <summary>
    /// An empty process that has heard of a cluster founds another only when all say that it is gone.
    /// </summary>
    private static bool MayFound(MemberFacts facts, Survey survey)
    {
        if (MayOnlyJoin(facts.Options) || facts.Loss is not null || facts.WantsRejoin)
        {
            return false;
        }

        return facts.Verdict is null || (facts.Content is { HasEntries: false, Backup: 0 }
            && facts.Contacts.All(url => survey.FindAt([$"{url}"]) is { Report.HasPast: false }));
    }

    private static bool MustListen(MemberFacts facts, IReadOnlyList<InitialMember> named, bool haveAllResponded)
    {
        if (named.Count == 1)
        {
            return facts.Options.MayHaveGrown && !HasLooseData(facts);
        }

        // Three that are all empty were a majority even of five. One of them goes first, and the others follow it.
        return !(named.Count >= 3 && haveAllResponded && named[0].Name == facts.Options.Name);
    }

    private static StartDecision DecideWithoutCluster(MemberFacts facts, Survey survey)
    {
        if (facts.Loss is not null || facts.Verdict is not null || facts.WantsRejoin)
        {
            return new StartDecision(StartCase.NoMajority, StartAdvice.NobodyResponds(facts, survey));
        }

        return survey.Waited < JoinTimeout
            ? new StartDecision(StartCase.Listening)
            : new StartDecision(StartCase.NoResponse, StartAdvice.CannotJoin(facts, survey));
    }

    /// <summary>
    /// Whether a generation has no leader, and one of its members has been restored since. Only that tells a member
    /// which missed the first restore of a backup that it belongs to the second.
    /// </summary>
    private static bool IsRestoredAgain(MemberReport member, Survey survey)
    {
        MemberReport[] all = [.. survey.Replies.Select(static reply => reply.Report)];
        MemberReport[] fellows = [.. all.Where(member.SharesGeneration)];
        return !fellows.Any(static fellow => fellow.HasLeader) && all.Any(other =>
            other.Generation.Kind == GenerationKind.Restored && other.Cluster == member.Cluster
            && !other.SharesGeneration(member) && fellows.Any(each => each.HasRun(other.Self.Value)));
    }

    private static bool HasNoPlaceFor(MemberReport report, MemberId self, ulong? directory) =>
        report.HasRun(self.Value, directory)
        || (report.HasEntries && report.Members.All(member => member.ID != self.Value));

    /// <summary>
    /// The other member's founders, if this one begins with the same ones and the same data; else none.
    /// </summary>
    private static IReadOnlyList<MemberId> ShareFounders(MemberFacts facts, MemberReport other, bool isResuming)
    {
        if (other.Generation.Kind == GenerationKind.Forced || other.Generation.Backup != facts.Content.Backup)
        {
            return [];
        }

        IReadOnlyList<MemberId> own = isResuming ? facts.Own.Founders : MemberOrigin.Of(facts.Options).FirstMembers;
        if (NodeIdentity.ClusterOf(own) == other.Cluster)
        {
            return own;
        }

        // During a rollout, a replica may count more replicas than the first one did.
        return facts.Options.Replicas is not null && !other.Founders.Except(own).Any() ? other.Founders : [];
    }
}
