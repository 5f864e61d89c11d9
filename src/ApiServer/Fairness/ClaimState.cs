namespace Keelson.ApiServer.Fairness;

/// <summary>Where a request is on its way through a priority level.</summary>
internal enum ClaimState
{
    Waiting,
    Seated,

    /// <summary>It has given its seat back, but may go on, as a watch does.</summary>
    Standing,

    /// <summary>Refused: no seat was free, and the level has no queues.</summary>
    NoSeat,

    /// <summary>Refused: too many wait already.</summary>
    QueueFull,

    /// <summary>Refused: it has waited as long as it may, or its client has gone.</summary>
    GivenUp,
}
