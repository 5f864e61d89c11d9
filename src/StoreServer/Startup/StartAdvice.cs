using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Repairs;

namespace Keelson.StoreServer.Startup;

/// <summary>What <see cref="StartRules"/> tells people: what was found, and what to do.</summary>
internal static class StartAdvice
{
    public const string RemovedReason = "the member has been permanently removed from the cluster";

    public static string HasRun(MemberId member) =>
        $"member {member} has already been bootstrapped, and its directory is empty";

    public static string Replaced(MemberId member) => $"member {member} was replaced while this directory was away";

    public static string Diverged(MemberReport own, PeerReply leader) =>
        $"this member has committed entries up to {own.Committed.Last.Index}, and the leader at {leader.Url} has "
        + "others in their place: the disks of other members were rolled back";

    public static string DivergedFromFew(MemberFacts facts, PeerReply leader) =>
        $"{Diverged(facts.Own, leader)}. Its voters are no majority of this member's cluster, so start the other "
        + $"members. To join that leader instead, stop this one, then {Rejoin(facts)}";

    public static string FalseStart(MemberFacts facts, PeerReply real) =>
        $"this member began the generation {facts.Own.Generation} while its cluster did not respond, and "
        + $"{real.Url} now responds for the generation {real.Report.Generation}";

    public static string LostWrites(MemberFacts facts, MemberReport cluster)
    {
        if (facts.Origin is null)
        {
            return $"this directory had the generation {facts.NotedGeneration:x}, and joined {cluster.Generation}";
        }

        return cluster.SharesGeneration(facts.Own)
            ? "the cluster has other entries in place of committed ones: the disks of other members were rolled back"
            : $"this member had the generation {facts.Own.Generation}, and joined {cluster.Generation}";
    }

    public static string Removed(MemberFacts facts) => facts.Options.IsUnattended
        ? $"{RemovedReason}. If it is wanted again, run `keelson leave --force` here, and join it with "
            + TokenCommand(facts)
        : $"{RemovedReason}: add it again, and start it with an empty directory. Or {Rejoin(facts)}";

    /// <summary>The text stays in the verdict, so its command names no machine that may have left by then.</summary>
    public static string Superseded(MemberFacts facts, PeerReply later, StartCase end) =>
        (end == StartCase.LeftOut ? $"{RemovedReason}: " : "")
        + $"this member's generation {facts.Own.Generation} is stale, because {later.Url} runs the generation "
        + $"{later.Report.Generation}. To join that one, "
        + (later.Report.Cluster == facts.Own.Cluster ? Rejoin(facts) : Rejoin(facts, later))
        + ". To continue with this one instead, "
        + $"stop the other's members for good, and delete {Path.Combine(facts.Path, StartVerdict.FileName)}";

    public static string Outnumbered(MemberFacts facts, PeerReply other)
    {
        string found = $"expected members of the generation {facts.Own.Generation}, found the generation "
            + $"{other.Report.Generation} at {other.Url}";
        return facts.Content.Backup != 0
            ? $"{found}: this member was restored while its cluster runs. Stop all members, and restore each. To "
                + $"drop the backup and join the others instead, {Rejoin(facts, other)}"
            : $"{found}. If this member's is stale, stop it, then {Rejoin(facts, other)}. If this member has the data "
                + $"that you want, stop the other cluster's members, and {facts.Options.Names.Rescue}";
    }

    public static string Rivalled(MemberFacts facts, MemberReport own, PeerReply other)
    {
        string found = own.FindAt(other.Urls) is { } expected
            ? $"expected the member {new MemberId(expected.ID)} of the generation {own.Generation} at {other.Url}, "
                + $"found the generation {other.Report.Generation}"
            : $"this member has the generation {own.Generation}, and the generation {other.Report.Generation} at "
                + $"{other.Url} shares an address with it";
        return $"{found}. Nothing proves that either cluster replaces the other, so neither stops. If you want both, "
            + "remove each machine that has moved from the cluster that it has left. If you want only this cluster, "
            + "stop the other's members. If you want only the other, stop all members of this one, then "
            + Rejoin(facts, other);
    }

    public static string Contested(MemberFacts facts, IEnumerable<PeerReply> clusters) =>
        $"more than one cluster has a member at {string.Join(", ", facts.AdvertisedUrls)}, and nothing in {facts.Path} "
        + "shows to which this machine belongs. Remove the member from its own cluster and add it there again. Or stop "
        + "it, and choose"
        + string.Concat(clusters.Select(each =>
            $". To join the cluster {each.Report.Cluster}{(each.Report.HasLeader ? "" : ", which has no leader,")} of "
            + $"{NamesOf(each.Report)}, {Rejoin(facts, each)}"));

    public static string ListedByAnother(MemberFacts facts, PeerReply other) =>
        $"expected members of the generation {facts.Own.Generation}, found the generation {other.Report.Generation} at "
        + $"{other.Url}, which also lists this member. Start the members of this member's own cluster. To join the "
        + $"other instead, stop this member, then {Rejoin(facts, other)}";

    public static string NotAdded(MemberFacts facts, PeerReply home)
    {
        (StoreServerOptions options, MemberReport cluster) = (facts.Options, home.Report);
        string found = $"the cluster {cluster.Cluster} at "
            + $"{string.Join(", ", cluster.Members.SelectMany(static member => member.PeerURLs))} has no member at "
            + string.Join(", ", facts.AdvertisedUrls);
        ClusterId expected = NodeIdentity.Of(options).Cluster;
        if (facts.Loss is not null)
        {
            found = $"{facts.Loss}, and {found}";
        }
        else if (options.InitialClusterState != "existing" && expected != cluster.Cluster)
        {
            found = $"cluster ID mismatch: expected {expected}, which the members in {options.Names.Members} would "
                + $"begin, found that {found}";
        }

        if (options.IsUnattended)
        {
            return $"{found}: {JoinAnew(facts)}";
        }

        string doubt = cluster.HasFlagsOf(expected)
            ? ""
            : $" If {home.Url} has only moved to another cluster, start the members of this member's own cluster.";
        return $"{found}.{doubt} To add this member to the cluster that was found, {options.Names.Addition} comes "
            + $"first. Or {Rejoin(facts, home)}";
    }

    public static string ReplacementOff(MemberFacts facts, string cause) =>
        $"{cause}: remove it from the cluster, add it again, and start it as a new member. Or {Rejoin(facts)}";

    public static string SecondProcess(MemberFacts facts, Member place, PeerReply rival) =>
        JoinRules.IsNewMachine(facts)
            ? $"the member {place.Name} runs at {rival.Url}: choose another address"
            : $"this directory has no usable member, but one runs at {rival.Url}: is this a second process for it?";

    public static string NameIsTaken(Member twin) =>
        $"the cluster has a member named {twin.Name} at {string.Join(", ", twin.PeerURLs)}: remove it first, or "
        + "choose another name";

    public static string NoLeader(MemberFacts facts) =>
        $"the others have no leader. If most members are lost, {facts.Options.Names.Rescue}{Undo(facts)}";

    /// <summary>For a member whose cluster is silent or has no leader; empty unless another cluster works.</summary>
    public static string OtherCluster(MemberFacts facts, Survey survey, PeerReply? home)
    {
        // Stale flags may reach a stranger, while the member's own cluster was restored with another token.
        PeerReply[] working =
        [
            .. survey.Replies.Where(static reply => reply.Report.HasLeader)
                .OrderByDescending(reply => facts.Origin is not null && reply.Report.DescendsFrom(facts.Own)),
        ];
        bool isHome = home is null
            ? !facts.WantsRejoin
            : working.Any(reply => reply.Report.SharesGeneration(home.Report));
        return working.Length == 0 || isHome
            ? ""
            : $". Another cluster works at {working[0].Url}. To join that one, stop this member, then "
                + Rejoin(facts, working[0]);
    }

    public static string NobodyResponds(MemberFacts facts, Survey survey) =>
        "no member of its cluster responds"
        + (survey.Failures.Count == 0 ? ". " : $" ({string.Join("; ", survey.Failures)}). ")
        + (facts.Options.IsUnattended ? "" : $"Name a running one in {facts.Options.Names.Members}. ")
        + $"If most members are lost, {facts.Options.Names.Rescue}{Undo(facts)}";

    public static string CannotJoin(MemberFacts facts, Survey survey)
    {
        StoreServerOptions options = facts.Options;
        if (options.Introducers.Count > 0)
        {
            return NotIntroduced(options, string.Join("; ", survey.Failures));
        }

        return InitialClusterText.FindMismatch(options) is { } mismatch
            ? $"{mismatch}, and no member of an existing cluster responds"
            : "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs. "
                + $"{options.Names.Members} has to name members that run; the first member of a new cluster is "
                + $"started without {options.Names.Joining}";
    }

    public static string NotIntroduced(StoreServerOptions options, string obstacle) =>
        $"the cluster at {string.Join(", ", options.Introducers)} did not add this member: {obstacle}";

    public static string AwaitsFounders(MemberFacts facts, Survey survey, bool haveAllResponded)
    {
        if (facts.Options.Replicas is not { } replicas)
        {
            return "";
        }

        return haveAllResponded
            ? "the first replica does not reach all others"
            : $"a new cluster needs all {replicas.Count} replicas: {string.Join("; ", survey.Failures)}";
    }

    public static string RestoredAmongOthers(MemberFacts facts) =>
        $"{facts.Path} was restored as one of {facts.Origin!.FirstMembers.Count} members, and --force-new-cluster "
        + "would split their cluster. Remove the flag. For a cluster of one, restore again with only this member in "
        + "--initial-cluster";

    public static string NothingToForce(MemberFacts facts) =>
        $"expected data in {facts.Path} to force a new cluster from, found none. Start without "
        + "--force-new-cluster if most other members are left; otherwise force another, or restore a backup"
        + (Directory.Exists(Path.Combine(facts.Path, "member"))
            ? ". etcd's files are still in its folder member: to force those, move it into an empty data directory"
            : "");

    public static string WasAlone(MemberFacts facts, bool isJoining) =>
        $"{facts.Path} has the data of a standalone store, and that of the other members would replace it: "
        + (isJoining
            ? "join with an empty directory"
            : "start this member as the only one first, then add the others to it");

    public static string ReplicaHasData(MemberFacts facts, bool isFirst) =>
        $"expected {facts.Path} to be empty, since "
        + (isFirst ? "the other replicas have a cluster already" : "only the first replica may begin with data")
        + "; found a backup or a standalone store. To begin with that data, give it to the first replica, and "
        + "empty directories to the others";

    /// <summary>Explains why no leader made a requested change; empty if one did.</summary>
    public static string Refused(MemberFacts facts, RpcStatus status)
    {
        if (status == EtcdErrors.Unhealthy || status == EtcdErrors.NotEnoughStartedMembers)
        {
            return "one of its members is down, and with one more it would lack a majority. Start that one, or "
                + "remove it";
        }

        if (status == EtcdErrors.NotLeader)
        {
            return JoinRules.IsNewMachine(facts) ? "it has no leader: most of its members must run" : NoLeader(facts);
        }

        return status == EtcdErrors.NotCapable || status == MemberReplacement.IsOff
            ? $"the leader replaces no members: stop this one, then {Rejoin(facts)}"
            : status.Message ?? "";
    }

    private static string NamesOf(MemberReport cluster) => string.Join(
        ", ", cluster.Members.Select(static member => member.Name).Except([""]).Order(StringComparer.Ordinal));

    private static string TokenCommand(MemberFacts facts) =>
        $"`keelson token create {(facts.Options.IsArbiter ? "--arbiter" : "--master")}`";

    private static string JoinAnew(MemberFacts facts) =>
        $"move this machine's data directory away, and join it again with {TokenCommand(facts)}";

    /// <summary>A restored master may have other keys too, which only a join fetches.</summary>
    private static string Rejoin(MemberFacts facts, PeerReply other) =>
        facts.Options.IsUnattended && other.Report.Cluster != facts.Own.Cluster
            ? $"run {TokenCommand(facts)} on a master of that one, and its line here with --rejoin"
            : Rejoin(facts, $" --peer-url {other.Url}");

    private static string Rejoin(MemberFacts facts, string flags = "")
    {
        bool isPlain = facts.Path.All(static each => char.IsLetterOrDigit(each) || "/\\:._-".Contains(each));
        return $"run `keelson store rejoin {(isPlain ? facts.Path : $"\"{facts.Path}\"")}{flags}`, and start it again";
    }

    private static string Undo(MemberFacts facts)
    {
        if (facts.WantsRejoin)
        {
            return $". To cancel the request to rejoin, delete {Path.Combine(facts.Path, RejoinRequest.FileName)}";
        }

        return facts.Verdict?.Case == StartCase.FalseStart || facts is { Origin: null, Loss: null, Verdict: not null }
            ? ". If that cluster is no longer wanted, stop its members for good, delete "
                + $"{Path.Combine(facts.Path, StartVerdict.FileName)}, and start this member again"
            : "";
    }
}
