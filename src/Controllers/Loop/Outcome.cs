namespace Keelson.Controllers.Loop;

/// <summary>How a write or a plan ended; of several outcomes, the highest value wins.</summary>
internal enum Outcome
{
    Done,

    /// <summary>What the plan was for is gone or ending. Nothing is left to do, and no reason to try again.</summary>
    Void,

    /// <summary>Somebody else was faster, or there is more to do: plan again.</summary>
    Outdated,

    /// <summary>The server rejected the write.</summary>
    Refused,

    /// <summary>A plan was refused with a server error, as while the store is full or a webhook is down.</summary>
    Unavailable,

    /// <summary>The connection broke, or nobody awaits the response. The write may have succeeded or not.</summary>
    Lost,
}
