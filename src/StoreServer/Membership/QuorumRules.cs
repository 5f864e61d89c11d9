using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// etcd's strict check of changes, which --strict-reconfig-check=false turns off: a majority of the resulting members
/// must have been started, and be connected (etcd 3.6.12, server.go: mayAddMember, mayRemoveMember;
/// membership/cluster.go: IsReadyTo…).
/// </summary>
internal static class QuorumRules
{
    /// <summary>
    /// A member counts as healthy after being connected for this long (etcd 3.5, server.go: HealthInterval).
    /// </summary>
    private static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(5);

    public static RpcStatus ValidateAddition(MembershipView view, bool isLearner)
    {
        Member[] voters = [.. view.Roster.Voters];
        int started = voters.Count(IsStarted);
        // A member alone may always get a second one: that is how a cluster begins to grow.
        bool isFirst = voters.Length == 1 && started == 1;
        bool hasQuorum = isLearner || isFirst || started >= Majority(voters.Length + 1);
        // The new member is not running yet. etcd makes the same check for a learner.
        bool isSafe = voters.Length == 1
            || voters.Count(voter => IsHealthy(view, voter)) >= Majority(voters.Length + 1);
        return !view.IsStrict ? RpcStatus.OK
            : !hasQuorum ? EtcdErrors.NotEnoughStartedMembers
            : isSafe ? RpcStatus.OK
            : EtcdErrors.Unhealthy;
    }

    public static RpcStatus ValidateRemoval(MembershipView view, MemberId id)
    {
        Member[] voters = [.. view.Roster.Voters];
        Member[] others = [.. voters.Where(voter => voter.ID != id.Value)];
        if (others.Length == 0)
        {
            return EtcdErrors.NotEnoughStartedMembers;
        }

        if (!view.IsStrict || view.Roster.Find(id)?.IsLearner == true)
        {
            return RpcStatus.OK;
        }

        if (others.Count(IsStarted) < Majority(others.Length))
        {
            return EtcdErrors.NotEnoughStartedMembers;
        }

        // Removing a member that is down does not weaken the working quorum.
        bool isDown = id != view.Self && view.ConnectedFor(id) is null;
        int healthy = voters.Count(voter => IsHealthy(view, voter));
        return isDown || healthy - 1 >= Majority(voters.Length - 1) ? RpcStatus.OK : EtcdErrors.Unhealthy;
    }

    /// <summary>A learner that has the log counts as started.</summary>
    public static RpcStatus ValidatePromotion(MembershipView view)
    {
        Member[] voters = [.. view.Roster.Voters];
        return !view.IsStrict || voters.Count(IsStarted) + 1 >= Majority(voters.Length + 1)
            ? RpcStatus.OK
            : EtcdErrors.NotEnoughStartedMembers;
    }

    private static int Majority(int members) => (members / 2) + 1;

    /// <summary>A member publishes its name when it first starts.</summary>
    public static bool IsStarted(Member member) => member.Name.Length > 0;

    private static bool IsHealthy(MembershipView view, Member member)
    {
        var id = new MemberId(member.ID);
        return id == view.Self || view.ConnectedFor(id) > HealthInterval;
    }
}
