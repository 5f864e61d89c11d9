using System.Runtime.CompilerServices;
using Keelson.Raft.Log;

namespace Keelson.Raft.Tests.Cluster;

/// <summary>
/// The eight invariants of the TLA+ specification that belongs to etcd-io/raft. Each method has a descriptive name, and
/// its comment gives the name in the specification. A method throws when its invariant does not hold.
/// </summary>
internal static class RaftInvariants
{
    /// <summary>LogInv: the committed parts of two logs agree as far as both go.</summary>
    public static void CommittedLogsArePrefixes(MemberView one, MemberView other)
    {
        LogIndex both = one.Committed < other.Committed ? one.Committed : other.Committed;
        Require(one.Agrees(other, both), nameof(CommittedLogsArePrefixes), $"{one.Id} and {other.Id} up to {both}");
    }

    /// <summary>MoreThanOneLeaderInv: a term has at most one leader.</summary>
    public static void OneLeaderATerm(MemberView one, MemberView other) => Require(
        !(one.IsLeader && other.IsLeader && one.Term == other.Term && one.Id != other.Id),
        nameof(OneLeaderATerm), $"{one.Id} and {other.Id} lead term {one.Term}");

    /// <summary>ElectionSafetyInv: no member has an entry of a leader's term that the leader does not have.</summary>
    public static void LeaderHasAllEntriesOfItsTerm(MemberView leader, MemberView other)
    {
        if (!leader.IsLeader)
        {
            return;
        }

        for (int position = other.Log.Count - 1; position >= leader.Log.Count; position--)
        {
            Require(
                other.Log[position] != leader.Term,
                nameof(LeaderHasAllEntriesOfItsTerm), $"{other.Id} has {position + 1}@{leader.Term}, {leader.Id} not");
        }
    }

    /// <summary>LogMatchingInv: if two logs have the same entry, they are equal up to it.</summary>
    public static void LogsMatch(MemberView one, MemberView other)
    {
        int position = Math.Min(one.Log.Count, other.Log.Count) - 1;
        while (position >= 0 && one.Log[position] != other.Log[position])
        {
            position--;
        }

        Require(
            one.Agrees(other, new LogIndex(position + 1)),
            nameof(LogsMatch), $"{one.Id} and {other.Id} both have {position + 1}, and differ before");
    }

    /// <summary>QuorumLogInv: every quorum has a member with all entries that a leader has committed.</summary>
    public static void CommittedIsInEveryQuorum(MemberView leader, Func<MemberId, MemberView> members)
    {
        if (!leader.IsLeader || leader.Committed.Value == 0)
        {
            return;
        }

        EntryId entry = Name(leader, leader.Committed);
        bool? without = leader.Configuration.Decide(member => !members(member).IsOnDisk(entry));
        Require(
            without != true, nameof(CommittedIsInEveryQuorum), $"a quorum of {leader.Configuration} lacks {entry}");
    }

    /// <summary>
    /// MoreUpToDateCorrectInv: a member that would get another one's vote has all entries that the other one knows to
    /// be committed.
    /// </summary>
    public static void UpToDateLogsContainCommitted(MemberView one, MemberView other)
    {
        bool isUpToDate = one.Last.Term > other.Last.Term
            || (one.Last.Term == other.Last.Term && one.Last.Index >= other.Last.Index);
        Require(
            !isUpToDate || one.Agrees(other, other.Committed),
            nameof(UpToDateLogsContainCommitted), $"{one.Id} lacks what {other.Id} holds for committed");
    }

    /// <summary>LeaderCompletenessInv: a leader has all entries that were committed in earlier terms.</summary>
    /// <param name="leader">The leader; other members are not checked.</param>
    /// <param name="committed">
    /// All committed entries, each with the term in which it was committed, or a later one.
    /// </param>
    public static void LeaderIsComplete(MemberView leader, IReadOnlyList<(Term Entry, Term In)> committed)
    {
        for (int position = 0; leader.IsLeader && position < committed.Count; position++)
        {
            var entry = new EntryId(new LogIndex(position + 1), committed[position].Entry);
            Require(
                committed[position].In >= leader.Term || leader.Holds(entry),
                nameof(LeaderIsComplete), $"{leader.Id} leads term {leader.Term} without {entry}");
        }
    }

    /// <summary>
    /// CommittedIsDurableInv: an entry that a leader has committed in its term is on the disks of a quorum. The
    /// specification also requires it on the leader's own disk. Here, a leader counts itself only when its write is
    /// complete, and may commit earlier if enough others have it, so there is also <see cref="AppliedIsDurable"/>. This
    /// is checked when a leader commits, because later changes add members without any entries.
    /// </summary>
    public static void CommittedIsDurable(MemberView member, Func<MemberId, MemberView> members)
    {
        bool isOwn = member.IsLeader && member.Committed.Value > 0
            && Name(member, member.Committed).Term == member.Term;
        if (isOwn)
        {
            EntryId entry = Name(member, member.Committed);
            bool? agreed = member.Configuration.Decide(each => members(each).IsOnDisk(entry));
            Require(agreed == true, nameof(CommittedIsDurable), $"{entry} is not on the disks of a quorum");
        }
    }

    /// <summary>No member applies an entry that is not on its own disk.</summary>
    public static void AppliedIsDurable(MemberView member) => Require(
        member.Applied.Value <= member.Disk.Count, nameof(AppliedIsDurable),
        $"{member.Id} has applied {member.Applied}, its disk ends at {member.Disk.Count}");

    private static EntryId Name(MemberView member, LogIndex index) =>
        new(index, member.Log[(int)index.Value - 1]);

    private static void Require(
        bool holds, string invariant, [InterpolatedStringHandlerArgument(nameof(holds))] ref ViolationMessage what)
    {
        if (!holds)
        {
            throw new BrokenInvariantException(invariant, what.Finish());
        }
    }
}
