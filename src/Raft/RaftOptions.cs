namespace Keelson.Raft;

/// <summary>
/// The timing in ticks and the limits of one member. Pre-vote and check-quorum are always on, because only both
/// together prevent livelocks.
/// </summary>
internal sealed record RaftOptions
{
    public required MemberId Self { get; init; }

    /// <summary>
    /// The election timeout. A follower that hears nothing for this long campaigns, after a random delay of up to the
    /// same time.
    /// </summary>
    public int ElectionTicks { get; init; } = 10;

    public int HeartbeatTicks { get; init; } = 1;

    /// <summary>
    /// Added to the election timeout of members that should lead only if no other member can. It does not affect
    /// safety.
    /// </summary>
    public int ReluctanceTicks { get; init; }

    /// <summary>The maximum size of the entries in one append, in bytes. A larger entry is sent alone.</summary>
    public int AppendBytesMax { get; init; } = 1 << 20;

    /// <summary>The maximum number of appends to one member that are not acknowledged.</summary>
    public int AppendsInFlightMax { get; init; } = 256;

    public long AppendBytesInFlightMax { get; init; } = 16L << 20;

    /// <summary>
    /// The maximum size of the entries that are handed out at once, in bytes. At least one entry is handed out.
    /// </summary>
    public int CommittedBytesMax { get; init; } = 4 << 20;

    /// <summary>The number of uncommitted bytes above which a leader accepts no proposal.</summary>
    public long UncommittedBytesMax { get; init; } = 64L << 20;

    /// <summary>
    /// The maximum size of durable entries in memory, for members that lag a little. A host may change it
    /// (<see cref="RaftCore.WindowBytesMax"/>).
    /// </summary>
    public long WindowBytesMax { get; init; } = 32L << 20;

    /// <summary>The same limit for entries that were not handed out yet and are needed next.</summary>
    public long BacklogBytesMax { get; init; } = 64L << 20;

    /// <summary>
    /// The maximum size of forwarded proposals that the host has not taken, in bytes. Others are refused.
    /// </summary>
    public long ForwardedBytesMax { get; init; } = 16L << 20;

    /// <summary>
    /// The maximum number of processes from which a leader takes proposals in one term, including those that have
    /// ended. Proposals of others are refused.
    /// </summary>
    public int ForwardersMax { get; init; } = 1024;

    public void Check()
    {
        Invariant.Require(Self.Value != 0);
        Invariant.Require(HeartbeatTicks > 0 && ElectionTicks > HeartbeatTicks && ReluctanceTicks >= 0);
        Invariant.Require(AppendBytesMax > 0 && AppendsInFlightMax > 0 && AppendBytesInFlightMax > 0);
        Invariant.Require(CommittedBytesMax > 0 && UncommittedBytesMax > 0);
        Invariant.Require(WindowBytesMax >= 0 && BacklogBytesMax >= 0);
        Invariant.Require(ForwardedBytesMax > 0 && ForwardersMax > 0);
    }
}
