using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>One member of a cluster.</summary>
internal sealed record ReplicaOptions
{
    public required MemberId Self { get; init; }

    /// <summary>
    /// The initial configuration, unless the directory has one; empty for a member that joins a cluster.
    /// </summary>
    public required Configuration Bootstrap { get; init; }

    /// <summary>
    /// The other members are lost for good: this one starts alone, whatever configuration its log has.
    /// </summary>
    public bool ForcesNewCluster { get; init; }

    /// <summary>This member campaigns only after all others have had their turn.</summary>
    public bool IsArbiter { get; init; }

    /// <summary>Returns the members that have published that they are arbiters; on the commit loop.</summary>
    public Func<IReadOnlyCollection<MemberId>> Arbiters { get; init; } = static () => [];

    /// <summary>Sends a message to another member; returns at once, and may lose it.</summary>
    public required Action<Message> Send { get; init; }

    /// <summary>How long another member has been connected without a break; null while it is not.</summary>
    public Func<MemberId, TimeSpan?> ConnectedTo { get; init; } = static _ => TimeSpan.MaxValue;

    /// <summary>Called at every change of role, term or leader, on the commit loop.</summary>
    public Action<ReplicaStatus> StatusChanged { get; init; } = static _ => { };

    /// <summary>Called after every published state, on the apply loop.</summary>
    public Action<StoreState> Published { get; init; } = static _ => { };

    /// <summary>
    /// Called when the leader's log no longer reaches back to the end of this member's, so the leader must send its
    /// state. Repeated until one has arrived; on the commit loop.
    /// </summary>
    public Action<MemberId> Behind { get; init; } = static _ => { };

    /// <summary>
    /// Called when this member's log has reached every state for which it was <see cref="Behind"/>. Repeated regularly,
    /// on the commit loop.
    /// </summary>
    public Action CaughtUp { get; init; } = static () => { };

    /// <summary>
    /// Called when a majority has a different state from this member, which is then quarantined; on the commit loop.
    /// </summary>
    public Action<LogIndex> Outvoted { get; init; } = static _ => { };

    /// <summary>
    /// Called once, on the leader's commit loop, when members have different states and none has a majority.
    /// </summary>
    public Action Undecided { get; init; } = static () => { };

    /// <summary>
    /// Called when this leader refuses a forwarded batch because its sender runs a newer version; on the commit loop.
    /// Not repeated while the sender is the same.
    /// </summary>
    public Action<MemberId> Outdated { get; init; } = static _ => { };

    /// <summary>Returns the last entry that is known to be committed, perhaps from before a crash.</summary>
    public Func<Raft.Log.EntryId> KnownCommitted { get; init; } = static () => default;

    /// <summary>Called with a leader whose message was dropped since it contradicts that; on the commit loop.</summary>
    public Action<MemberId> Contradicted { get; init; } = static _ => { };

    /// <summary>Called when this leader hands over because its disk is slow; on the commit loop.</summary>
    public Action YieldsAsSlow { get; init; } = static () => { };

    /// <summary>
    /// Returns the entry after which the log is needed for a state transfer; null when there is none.
    /// </summary>
    public Func<LogIndex?> LogNeededAfter { get; init; } = static () => null;

    /// <summary>
    /// Log segments of 64 MiB that are kept for members that come back. One that is further behind needs a state
    /// transfer.
    /// </summary>
    public int LogSegmentsKept { get; init; } = 8;

    /// <summary>A tick: etcd's --heartbeat-interval.</summary>
    public long HeartbeatMilliseconds { get; init; } = 100;

    /// <summary>etcd's --election-timeout in ticks.</summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>
    /// Entries stay in memory up to so many bytes, for members that are a little behind, and twice as many while they
    /// are not applied here; others are read from the log.
    /// </summary>
    public long WindowBytesMax { get; init; } = 32L << 20;

    /// <summary>How long a forwarded batch may go unanswered before it is sent again.</summary>
    public long ResendMilliseconds => HeartbeatMilliseconds * Math.Max(1, ElectionTicks / 2);

    /// <summary>How long a read waits for its read index; the same as any request waits for its outcome.</summary>
    public long RequestTimeoutMilliseconds { get; init; } = 7000;

    public long ElectionMilliseconds => ElectionTicks * HeartbeatMilliseconds;
}
