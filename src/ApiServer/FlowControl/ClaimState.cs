namespace Keelson.ApiServer.FlowControl;

/// <summary>Where a request is on its way through a priority level.</summary>
internal enum ClaimState
{
    Waiting,
    Seated,

    /// <summary>The request has released its seat, but may keep running, as a watch does.</summary>
    Released,

    /// <summary>Refused: no seat was free, and the level has no queues.</summary>
    NoSeat,

    /// <summary>Refused: too many wait already.</summary>
    QueueFull,

    /// <summary>Refused: its wait timed out, or its client disconnected.</summary>
    Abandoned,
}
