using Keelson.Raft.Replication;

namespace Keelson.Raft;

/// <summary>
/// Arbiters: voters that lead only when they must. They change only whom a leader prefers, so members may disagree
/// about them without harm to safety.
/// </summary>
internal sealed partial class RaftCore
{
    /// <summary>A handover that fails holds up writes for one election timeout of this many.</summary>
    private const int ArbiterRetryTimeouts = 10;

    private long _arbiterYieldTick;

    /// <summary>May include this member. Each should have <see cref="RaftOptions.ReluctanceTicks"/>.</summary>
    public IReadOnlyCollection<MemberId> Arbiters { get; set; } = [];

    /// <summary>
    /// A reluctant member needs no random delay once all others have had their turn. The delay would only lengthen the
    /// outage in which this member alone has the whole log.
    /// </summary>
    private bool HaveOthersHadTheirTurn => Leader.Value != 0
        && _elapsed > _options.ElectionTicks + Math.Max(_options.ElectionTicks, _options.ReluctanceTicks);

    /// <summary>False for every member of a cluster without arbiters.</summary>
    private bool IsPreferredToArbiters(Progress progress) => Arbiters.Count > 0 && !Arbiters.Contains(progress.Member)
        && progress.State == ProgressState.Replicate && Responds(progress);

    /// <summary>Writes wait during a transfer, so the successor must have caught up before it.</summary>
    private void TransferIfArbiter()
    {
        if (_leaderTicks < _arbiterYieldTick || _transferee.Value != 0 || !Arbiters.Contains(Self))
        {
            return;
        }

        if (HasCommittedInTerm && _progress.TryGetValue(FindSuccessor(mayBeBehind: false), out Progress? successor)
            && IsPreferredToArbiters(successor) && successor.Match >= _log.Committed)
        {
            _arbiterYieldTick = _leaderTicks + (ArbiterRetryTimeouts * _options.ElectionTicks);
            TransferLeadership(successor.Member);
        }
    }
}
