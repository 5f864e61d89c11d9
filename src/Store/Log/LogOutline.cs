using Keelson.Base.Identity;

namespace Keelson.Store.Log;

/// <summary>What a running log has written, for those who compare its files with that.</summary>
/// <param name="Segments">Those in use, the oldest first.</param>
/// <param name="Durable">The last record that is on the disk.</param>
/// <param name="Tail">The end of all records, of which the last may not be durable.</param>
internal sealed record LogOutline(IReadOnlyList<LogSegment> Segments, SequenceNumber Durable, LogTail Tail);
