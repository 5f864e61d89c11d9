namespace Keelson.Raft.Replication;

/// <summary>A leader's view of one follower's log, and the flow control towards it.</summary>
/// <remarks>
/// <see cref="ProgressState.Probe"/> allows one append until it is answered; <see cref="ProgressState.Replicate"/>
/// allows a window of them; <see cref="ProgressState.Snapshot"/> allows none until the snapshot is installed. A
/// response that confirms a match moves a probing follower to replicating; a rejection or a lost connection moves it
/// back.
/// </remarks>
internal sealed class Progress(MemberId member, LogIndex next, int messagesMax, long bytesMax)
{
    private readonly InFlight _inFlight = new(messagesMax, bytesMax);
    private bool _accepted;

    public MemberId Member { get; } = member;

    /// <summary>All entries up to here are durable on the member.</summary>
    public LogIndex Match { get; private set; }

    /// <summary>The next entry to send; always above <see cref="Match"/>.</summary>
    public LogIndex Next { get; private set; } = next;

    public ProgressState State { get; private set; } = ProgressState.Probe;

    /// <summary>Whether the member sent anything since the last quorum check.</summary>
    public bool RecentlyActive { get; set; }

    /// <summary>Whether it had at that check.</summary>
    public bool WasActive { get; set; }

    /// <summary>
    /// The leader's tick in which the member last sent anything; null before that, and once it is unreachable.
    /// </summary>
    public long? HeardTick { get; set; }

    /// <summary>The last heartbeat round that it answered.</summary>
    public long Round { get; private set; }

    /// <summary>The order of that response among the responses of all members.</summary>
    public long RoundAnswered { get; private set; }

    /// <summary>The highest commit index sent to it.</summary>
    public LogIndex CommitSent { get; set; }

    /// <summary>
    /// Ticks for which new commits are sent immediately, because a request on that member waits for one.
    /// </summary>
    public int CommitAwaitedTicks { get; set; }

    /// <summary>While a snapshot is sent: its last entry.</summary>
    public LogIndex PendingSnapshot { get; private set; }

    /// <summary>While probing: the single append was sent and not answered.</summary>
    public bool ProbeSent { get; set; }

    /// <summary>Records a heartbeat response; one for an earlier round than the last is ignored.</summary>
    public void RespondToRound(long round, long response)
    {
        if (round > Round)
        {
            Round = round;
            RoundAnswered = response;
        }
    }

    /// <summary>
    /// True when appends are in flight and none was acknowledged since the last call: they may be lost.
    /// </summary>
    public bool CheckStalled()
    {
        bool needs = State == ProgressState.Replicate && _inFlight.Count > 0 && !_accepted;
        _accepted = false;
        return needs;
    }

    public bool IsPaused => State switch
    {
        ProgressState.Probe => ProbeSent,
        ProgressState.Replicate => _inFlight.IsFull,
        _ => true,
    };

    /// <summary>Entries up to <paramref name="last"/> were sent.</summary>
    public void Sent(LogIndex last, long bytes)
    {
        if (State == ProgressState.Replicate)
        {
            _accepted |= _inFlight.Count == 0;
            Next = last.Next;
            _inFlight.Add(last, bytes);
        }
        else
        {
            ProbeSent = true;
        }
    }

    /// <summary>
    /// Records that the member holds all entries up to <paramref name="index"/>; false if that was known.
    /// </summary>
    public bool Accept(LogIndex index)
    {
        _inFlight.FreeThrough(index);
        _accepted = true;
        if (index <= Match)
        {
            return false;
        }

        Match = index;
        if (Next <= index)
        {
            Next = index.Next;
        }

        ProbeSent = false;
        return true;
    }

    /// <summary>
    /// Records that the member lacks <paramref name="rejected"/> and may match at <paramref name="hint"/>. A response
    /// to an outdated message is ignored.
    /// </summary>
    public void Reject(LogIndex rejected, LogIndex hint)
    {
        if (State == ProgressState.Replicate)
        {
            if (rejected <= Match)
            {
                return;
            }

            BecomeProbe();
            Next = Match.Next;
            return;
        }

        if (rejected != Next.Previous)
        {
            return;
        }

        // Next must stay above Match; etcd's raft 3.6 had a bug here.
        LogIndex next = hint.Next < rejected ? hint.Next : rejected;
        Next = next > Match.Next ? next : Match.Next;
        ProbeSent = false;
    }

    public void BecomeProbe()
    {
        LogIndex next = State == ProgressState.Snapshot && PendingSnapshot > Match ? PendingSnapshot.Next : Match.Next;
        Enter(ProgressState.Probe);
        Next = next;
    }

    public void BecomeReplicate()
    {
        Enter(ProgressState.Replicate);
        Next = Match.Next;
    }

    public void BecomeSnapshot(LogIndex last)
    {
        Enter(ProgressState.Snapshot);
        PendingSnapshot = last;
    }

    /// <summary>Called when the snapshot did not arrive, so the member's log is unchanged.</summary>
    public void ForgetSnapshot() => PendingSnapshot = default;

    private void Enter(ProgressState state)
    {
        State = state;
        ProbeSent = false;
        PendingSnapshot = default;
        _inFlight.Clear();
    }
}
