using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Raft;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The leader's background work on the membership: it records the initial members and its term, promotes added members
/// once they have the log, and removes members that were lost in a forced new cluster.
/// </summary>
internal sealed class MembershipReconciler(
    MemberEngine member, MemberChanges changes, IReadOnlyList<InitialMember> first, MemberPlatform platform)
{
    private readonly LoopSignal _signal = new(platform.Time);
    private readonly Dictionary<MemberId, LogIndex> _ends = [];
    private Term _recorded;

    /// <summary>How often the reconciler checks while there is work to do.</summary>
    public required TimeSpan Interval { get; init; }

    /// <summary>Called when the leader or the members may have changed. Any thread.</summary>
    public void Wake() => _signal.Set();

    /// <summary>Returns when it is stopped.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            while (!stopping.IsCancellationRequested)
            {
                bool isDone = await TryReconcileAsync(stopping);
                await _signal.WaitAsync(isDone ? Timeout.InfiniteTimeSpan : Interval, stopping);
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    private async Task<bool> TryReconcileAsync(CancellationToken stopping)
    {
        try
        {
            return await ReconcileAsync(stopping);
        }
        catch (Exception exception) when (exception is StoreException || member.Engine.Damage.Report(exception))
        {
            // The state of another member is about to be installed, so this one no longer leads.
            return false;
        }
    }

    /// <summary>True when there is nothing to do until <see cref="Wake"/>.</summary>
    private async Task<bool> ReconcileAsync(CancellationToken stopping)
    {
        if (member.Running?.Status.Role != RaftRole.Leader)
        {
            _ends.Clear();
            return true;
        }

        var roster = MemberRoster.Read(member.Engine);
        if (roster.Members.Count == 0)
        {
            await changes.MakeAsync(new FirstMembers(first), stopping);
            return false;
        }

        if (roster.Lost.Any())
        {
            await changes.MakeAsync(new LostMembers(), stopping);
            return false;
        }

        Configuration configuration = member.Replica.Status.Configuration;
        List<MemberId> waiting =
            [.. roster.Voters.Select(voter => new MemberId(voter.ID)).Where(id => !configuration.IsVoter(id))];
        foreach (MemberId id in waiting)
        {
            await PromoteAsync(id, stopping);
        }

        return TryRecordTerm(roster, stopping) && waiting.Count == 0;
    }

    /// <summary>False while the term's first entry is not committed. See <see cref="CommittedTerms"/>.</summary>
    private bool TryRecordTerm(MemberRoster roster, CancellationToken stopping)
    {
        ReplicaStatus status = member.Replica.Status;
        if (status.Role != RaftRole.Leader || status.Term == _recorded || roster.Members.Count == 1)
        {
            return true;
        }

        if (member.Engine.State.AppliedTerm != status.Term)
        {
            return false;
        }

        _recorded = status.Term;
        var request = new ProtoBuffer();
        MemberRecord.WriteTerm(
            request, new TermStart(new EntryId(status.TermStart, status.Term), platform.Random.Next()));
        var timeout = new ProposalTimeout(ProposalTimeout.Forever, stopping);
        // A term without its record proves less, but nothing wrong, so a failure is not worth a second attempt.
        _ = member.Engine
            .ProposeAsync(RequestKind.Settings, request.WrittenMemory, null, ContinuesOn.ApplyThread, timeout)
            .AsTask().IgnoreFailure();
        return true;
    }

    /// <summary>
    /// Promotes a member that now has everything that the leader had at the last check, which shows that it keeps up
    /// (dissertation, section 4.2.1).
    /// </summary>
    private async Task PromoteAsync(MemberId id, CancellationToken stopping)
    {
        if (await member.Replica.Changes.GetLeaderViewAsync().UnlessCanceledAsync(stopping) is not { } leader)
        {
            return;
        }

        if (_ends.TryGetValue(id, out LogIndex end) && leader.MatchOf(id) >= end)
        {
            await changes.MakeAsync(new AutomaticPromotion(id), stopping);
        }

        _ends[id] = leader.Last;
    }
}
