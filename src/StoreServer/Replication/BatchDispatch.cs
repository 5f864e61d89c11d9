using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Store;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Sends batches to the leader. Local batches are appended to the log if this member leads, and otherwise forwarded,
/// again if the message may be lost. Batches forwarded by other members are appended here if this member leads.
/// </summary>
internal sealed class BatchDispatch(RaftCore core, LocalBatches own, ClusterClock clock)
{
    /// <summary>The maximum number of batches in flight to a remote leader.</summary>
    private const int ForwardedMax = 8;

    private readonly List<(BatchOrigin Origin, Batch Batch)> _overdue = [];
    private MemberId _newer;

    /// <summary>
    /// After this time a batch that another leader has not answered counts as lost and is sent again.
    /// </summary>
    public required long ResendMilliseconds { get; init; }

    /// <inheritdoc cref="ReplicaOptions.Outdated"/>
    public required Action<MemberId> Outdated { get; init; }

    /// <summary>Batches wait for a leader, so no more should be gathered.</summary>
    public bool IsBlocked => own.Waiting > 0;

    /// <summary>See <see cref="IBatchOrder.BatchBytesMin"/>; applies while this member does not lead.</summary>
    public long ForwardedBytesMin => core.Leader.Value == 0 || own.Sent >= ForwardedMax ? long.MaxValue
        : own.Sent == 0 ? 0 : LogWriting.OverlapBytesMin;

    /// <summary>Sends waiting batches to the leader.</summary>
    public void SendWaiting()
    {
        while (own.Waiting > 0)
        {
            Batch batch = own.First;
            BatchOrigin origin = own.NextOrigin;
            batch.Writer.Finish(clock.Now, origin);
            // A copy, because consensus keeps it for lagging members after the batch is reused.
            byte[] payload = batch.Writer.Payload.ToArray();
            ProposalResult result = core.Role == RaftRole.Leader
                ? core.Propose(core.Term, payload, out _)
                : core.Forward(core.Term, origin.Incarnation, origin.Number, payload);
            if (result is not (ProposalResult.Appended or ProposalResult.Forwarded))
            {
                return;
            }

            own.MarkFirstSent(core.Term, clock.LocalMilliseconds);
        }
    }

    /// <summary>Resends forwarded batches that may be lost. The leader appends each only once.</summary>
    public void ResendOverdue()
    {
        if (core.Role == RaftRole.Leader || own.Sent == 0)
        {
            return;
        }

        long now = clock.LocalMilliseconds;
        own.TakeOverdue(core.Term, now - ResendMilliseconds, now, _overdue);
        foreach ((BatchOrigin origin, Batch batch) in _overdue)
        {
            core.Forward(core.Term, origin.Incarnation, origin.Number, batch.Writer.Payload.ToArray());
        }

        _overdue.Clear();
    }

    /// <summary>Appends another member's batch to this leader's log, stamped with the leader's time.</summary>
    public void TakeForwarded(ForwardedProposal proposal)
    {
        byte[] payload = proposal.Payload.ToArray();
        var reader = new BatchReader(payload);
        bool isBatch = payload.Length >= BatchLayout.HeaderBytes && !reader.Malformed;
        if (reader.Version > FileFormat.Batch.Newest && _newer != proposal.From)
        {
            _newer = proposal.From;
            Outdated(proposal.From);
        }

        if (isBatch)
        {
            BatchWriter.Stamp(payload, clock.Now);
        }

        if (!isBatch || core.Propose(proposal.MadeIn, payload, out _) != ProposalResult.Appended)
        {
            core.RefuseForwarded(proposal);
        }
    }

    /// <summary>A leader refused a batch. If it came from this process, it waits to be sent again.</summary>
    public void TakeRefused(RefusedProposal refused)
    {
        if (refused.Incarnation == own.Incarnation)
        {
            own.Refused(refused.Number, refused.Term);
        }
    }
}
