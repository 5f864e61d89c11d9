namespace Keelson.Machines.Status;

/// <summary>How far a machine has come in an upgrade.</summary>
/// <param name="Id">That of the plan.</param>
/// <param name="Reason">Why it is held up, has refused or has gone back; empty otherwise.</param>
internal sealed record UpgradeProgress(string Id, UpgradePhase Phase, string Reason);

internal enum UpgradePhase
{
    /// <summary>It fetches the new program, or that is checking it.</summary>
    Checking,

    /// <summary>The new program cannot run on it.</summary>
    Refused,

    /// <summary>It ran the new program before this upgrade.</summary>
    Current,

    /// <summary>It waits for its turn.</summary>
    Checked,

    /// <summary>Its guard installs the new program, and waits until that is healthy.</summary>
    Trying,

    Upgraded,

    /// <summary>Its guard installs the previous program.</summary>
    Returning,

    /// <summary>It has the previous program again. With a reason, it has gone back by itself.</summary>
    Returned,
}
