namespace Keelson.Simulation.Checking;

/// <summary>What the client knows about a call.</summary>
internal enum CallOutcome
{
    /// <summary>No response: the call may have taken effect, may still do so, or never.</summary>
    Unknown = 0,

    /// <summary>The store answered, possibly with one of etcd's errors.</summary>
    Answered,

    /// <summary>Refused before it was proposed; it never takes effect.</summary>
    Refused,
}
