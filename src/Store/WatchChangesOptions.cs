namespace Keelson.Store;

/// <summary>Options for the changes that a watch returns.</summary>
public sealed record WatchChangesOptions
{
    /// <summary>
    /// Whether changes include the previous version. It is missing if the key did not exist or the version was
    /// compacted.
    /// </summary>
    public bool ReturnPrevious { get; init; }

    /// <summary>Null for a watch that returns only changes.</summary>
    internal ProgressAsker? Progress { get; init; }
}
