namespace Keelson.Store;

/// <summary>Writes that give way to the program's own. Each number is how many reserves they must leave free.</summary>
internal enum SpaceUse
{
    /// <summary>What instances tell each other: a hub's messages, and a cache's removals.</summary>
    Messages = 1,

    /// <summary>A cache's entries, which give way first because a miss is always correct.</summary>
    Entries = 2,
}
