namespace Keelson.Network.Balancers;

/// <summary>
/// One node's part in keeping an address at exactly one node of a link, without the API server. The holder sends
/// heartbeats; when they end, the others take over in the order of their ranks, as in VRRP (RFC 5798).
/// </summary>
/// <remarks>
/// Ranks are not compared, because a node that has lost the API server has stale ones. The latest announcement wins: it
/// is the one that clients follow, and a node makes it only when it has just become first, or nobody else answers.
/// </remarks>
internal sealed class AddressClaim
{
    /// <summary>Counted, not timed: a node that was paused must still ask before it takes over.</summary>
    private const int Queries = 4;

    /// <summary>A frame may be lost, and the predecessor may answer for a moment longer.</summary>
    private const int Announcements = 3;

    private const int ConflictsMax = 4;

    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(2.5);

    /// <summary>Between two queries, and between two ranks.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(0.25);

    private Candidacy? _candidacy;
    private int _queriesLeft;
    private int _announcementsLeft;
    private int _conflicts;
    private DateTimeOffset _conflictAt;
    private DateTimeOffset _takenAt;
    private DateTimeOffset _becameFirstAt;

    /// <summary>
    /// This node became first, but its announcement crossed that of a node that was first a moment earlier.
    /// </summary>
    private bool _lostTie;

    /// <summary>When the first node may begin to ask.</summary>
    private DateTimeOffset _vacantAt;

    public bool IsHeld { get; private set; }

    /// <summary>When <see cref="Tick"/> has something to do.</summary>
    public DateTimeOffset DueAt { get; private set; }

    private int Rank => _candidacy!.Value.Rank;

    /// <summary>Takes the node's rank; to be called first. Like all methods, it returns what to send.</summary>
    public ClaimMessage Set(Candidacy candidacy, DateTimeOffset now)
    {
        (Candidacy? before, _candidacy) = (_candidacy, candidacy);
        if (candidacy.Rank == 0 && before?.Rank != 0)
        {
            _becameFirstAt = now;
            return Take(now);
        }

        // A holder that is merely outranked goes on until the better node announces.
        bool releases = IsHeld && candidacy.Rank > 0 && candidacy.Fitness > before?.Fitness;
        if (releases || before is null)
        {
            StandBy(now + SilenceMax, Queries);
        }
        else if (!IsHeld && candidacy != before)
        {
            StandBy(_vacantAt, _queriesLeft);
        }

        return releases ? ClaimMessage.Release : ClaimMessage.None;
    }

    public ClaimMessage Tick(DateTimeOffset now)
    {
        if (now < DueAt)
        {
            return ClaimMessage.None;
        }

        DueAt = now + (IsHeld ? HeartbeatPeriod : Step);
        if (!IsHeld)
        {
            return _queriesLeft-- > 0 ? ClaimMessage.Query : Take(now);
        }

        // A rival that never yielded is gone, and clients may have taken its replies.
        if (_conflicts == ConflictsMax && now - _conflictAt > SilenceMax)
        {
            _conflicts = 0;
            return Take(now);
        }

        _announcementsLeft = Math.Max(0, _announcementsLeft - 1);
        return _announcementsLeft > 0 ? ClaimMessage.Announce : ClaimMessage.Heartbeat;
    }

    /// <summary>Takes a message of another machine.</summary>
    /// <param name="winsTie">True for one of the two, so that they do not both yield if announcements cross.</param>
    public ClaimMessage Receive(ClaimMessage message, bool winsTie, DateTimeOffset now) => (message, IsHeld) switch
    {
        (ClaimMessage.Announce, true) when winsTie && now - _takenAt < Step => ClaimMessage.Announce,
        (ClaimMessage.Announce, true) => Yield(now),
        (ClaimMessage.Heartbeat, false) when _lostTie && Rank == 0 && now - _takenAt > SilenceMax => Take(now),
        (ClaimMessage.Announce or ClaimMessage.Heartbeat, false) => StandBy(now + SilenceMax, Queries),
        (ClaimMessage.Heartbeat, true) => Resolve(now),
        (ClaimMessage.Query, true) => ClaimMessage.Heartbeat,
        (ClaimMessage.Release, true) => Take(now),
        (ClaimMessage.Release, false) => StandBy(now, queries: 1),
        _ => ClaimMessage.None,
    };

    private ClaimMessage Take(DateTimeOffset now)
    {
        (IsHeld, _takenAt, DueAt, _announcementsLeft) = (true, now, now + HeartbeatPeriod, Announcements);
        _lostTie = false;
        return ClaimMessage.Announce;
    }

    private ClaimMessage Yield(DateTimeOffset now)
    {
        _lostTie = now - _becameFirstAt < SilenceMax;
        return StandBy(now + SilenceMax, Queries);
    }

    private ClaimMessage StandBy(DateTimeOffset vacantAt, int queries)
    {
        (IsHeld, _vacantAt, DueAt, _queriesLeft) = (false, vacantAt, vacantAt + (Rank * Step), queries);
        return ClaimMessage.None;
    }

    /// <summary>
    /// Two nodes hold the address, as after a partition. The first in rank announces at once, another only if that does
    /// not happen. A node that hears nothing never yields, so in the end a substitute does.
    /// </summary>
    private ClaimMessage Resolve(DateTimeOffset now)
    {
        _conflicts = now - _conflictAt > 2 * SilenceMax ? 1 : Math.Min(_conflicts + 1, ConflictsMax);
        _conflictAt = now;
        return (Rank, _conflicts) switch
        {
            (0, < ConflictsMax) or (_, ConflictsMax - 1) => Take(now),
            (not 0, ConflictsMax) => StandBy(now + SilenceMax, Queries),
            _ => ClaimMessage.None,
        };
    }
}
