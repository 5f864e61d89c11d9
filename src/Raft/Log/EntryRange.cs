namespace Keelson.Raft.Log;

/// <summary>Entries that are needed but are no longer in memory.</summary>
/// <param name="First">The first entry, without which the others are useless.</param>
/// <param name="Last">The last entry that is needed.</param>
/// <param name="BytesMax">The maximum number of bytes; the first entry may be larger.</param>
internal readonly record struct EntryRange(LogIndex First, LogIndex Last, int BytesMax);
