using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Membership;
using Keelson.Store;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The leader's background work on the membership: it records the initial members, promotes added members to voters
/// once they have the log, and removes members that were lost in a forced new cluster.
/// </summary>
internal sealed class MembershipReconciler(
    MemberEngine member, MemberChanges changes, IReadOnlyList<InitialMember> first) : IDisposable
{
    private readonly SemaphoreSlim _signal = new(0);
    private readonly Dictionary<MemberId, LogIndex> _ends = [];

    /// <summary>How often the reconciler checks while there is work to do.</summary>
    public required TimeSpan Interval { get; init; }

    /// <summary>Called when the leader or the members may have changed. Any thread.</summary>
    public void Wake()
    {
        if (_signal.CurrentCount == 0)
        {
            _signal.Release();
        }
    }

    /// <summary>Returns when it is stopped.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            while (true)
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

    public void Dispose() => _signal.Dispose();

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

        return waiting.Count == 0;
    }

    /// <summary>
    /// Promotes a member that now has everything that the leader had at the last check, which shows that it keeps up
    /// (dissertation, section 4.2.1).
    /// </summary>
    private async Task PromoteAsync(MemberId id, CancellationToken stopping)
    {
        if (await member.Replica.Changes.GetLeaderViewAsync().WaitAsync(stopping) is not { } leader)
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
