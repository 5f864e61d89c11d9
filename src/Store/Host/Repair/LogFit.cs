namespace Keelson.Store.Host.Repair;

/// <summary>How a member's log relates to a state from another member.</summary>
internal enum LogFit
{
    /// <summary>The state has all of the log that can be committed, so a new log may begin after it.</summary>
    Superseded,

    /// <summary>The log has the state's last entry and later ones, which must stay.</summary>
    Continues,

    /// <summary>The state is too old: the log has later entries, but not all since the state's last.</summary>
    Gap,
}
