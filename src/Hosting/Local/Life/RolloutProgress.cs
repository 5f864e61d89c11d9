namespace Keelson.Hosting.Local.Life;

/// <summary>How far a machine has come with a release: a new program, or new settings.</summary>
/// <param name="Id">That of the plan.</param>
/// <param name="Reason">Why it is held up, has refused or has gone back; empty otherwise.</param>
internal sealed record RolloutProgress(string Id, RolloutPhase Phase, string Reason);

internal enum RolloutPhase
{
    /// <summary>It fetches the new program, or that is checking it.</summary>
    Checking,

    /// <summary>It cannot run the release.</summary>
    Refused,

    /// <summary>The release changes nothing for it.</summary>
    Current,

    /// <summary>It waits for its turn.</summary>
    Checked,

    /// <summary>Its guard starts it with the release, and waits until it is healthy.</summary>
    Trying,

    Upgraded,

    /// <summary>Its guard starts it as it was before.</summary>
    Returning,

    /// <summary>It is as it was before. With a reason, it has gone back by itself.</summary>
    Returned,
}
