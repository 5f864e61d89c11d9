using System.Diagnostics.CodeAnalysis;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Log;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Orders batches and reports when they are committed. A single node commits a batch when its log write is durable; in
/// a cluster Raft decides. Called on the commit loop's thread unless stated otherwise.
/// </summary>
internal interface IBatchOrder
{
    /// <summary>The value of <see cref="DueMilliseconds"/> when no <see cref="Poll"/> is scheduled.</summary>
    const long NeverDue = long.MaxValue;

    /// <summary>
    /// How many bytes must wait before a batch may be proposed. Zero when none is in flight; more when a batch in
    /// parallel must be worth its own write; <see cref="long.MaxValue"/> when the maximum number is in flight.
    /// </summary>
    long BatchBytesMin { get; }

    /// <summary>
    /// No log write is in flight and no other member waits for this one, so the commit loop has time to apply.
    /// </summary>
    bool IsIdle { get; }

    /// <summary>Whether a step of the commit loop may write the log itself, and so wait for the disk.</summary>
    bool MayBlock => true;

    /// <summary>Whether this member advances cluster time when there are no writes.</summary>
    bool KeepsTime { get; }

    /// <summary>The local time at which <see cref="Poll"/> must run even if the loop was not woken.</summary>
    long DueMilliseconds { get; }

    /// <summary>
    /// Takes ownership of a batch, stamps it with the cluster time and appends it to the log, here or on the leader.
    /// </summary>
    void Propose(Batch batch, long clusterTimeMilliseconds);

    /// <summary>Whether a batch waits for the log's next segment.</summary>
    bool WaitsForSegment => false;

    /// <summary>Takes the requests out of that batch if no other member knows it, and returns their callers.</summary>
    IReadOnlyList<Proposal> Withdraw() => [];

    /// <summary>Processes what happened since the last call: completed log writes, messages and time.</summary>
    void Poll();

    /// <summary>
    /// True while damage to the last record could be mistaken for a torn write; see <see cref="Settle"/>.
    /// </summary>
    bool NeedsSettling { get; }

    /// <summary>Writes a record that proves the last one durable. Called when idle.</summary>
    void Settle();

    /// <summary>The next committed batch, in order.</summary>
    bool TryTakeCommitted([NotNullWhen(true)] out Batch? batch);

    /// <summary>A log write is durable. Any thread.</summary>
    void Written(LogWrite write);

    /// <summary>A root was published. On the apply loop's thread.</summary>
    void Published(Mvcc.StoreState state);

    /// <summary>Called after the loops have ended: processes the completion of the last log writes only.</summary>
    void Finish();

    /// <summary>Fails everything that was proposed and not committed; the loops have ended.</summary>
    void Abandon(Exception failure);
}
