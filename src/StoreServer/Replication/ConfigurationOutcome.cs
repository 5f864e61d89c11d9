namespace Keelson.StoreServer.Replication;

/// <summary>
/// The outcome of a configuration change. Except for Committed and Unknown, the change has no effect.
/// </summary>
internal enum ConfigurationOutcome
{
    /// <summary>The change is committed.</summary>
    Committed,

    /// <summary>This member does not lead, or its term ended before the change was committed.</summary>
    NotLeader,

    /// <summary>Another change or a leadership transfer is in progress: retry later.</summary>
    Busy,

    /// <summary>The cluster changed after the state on which the change was based: validate it again.</summary>
    Outdated,

    /// <summary>The change may be committed now or later.</summary>
    Unknown,
}
