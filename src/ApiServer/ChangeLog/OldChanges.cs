namespace Keelson.ApiServer.ChangeLog;

/// <summary>The changes up to a revision, and the times between which an index has them.</summary>
/// <param name="End">The first time after them.</param>
internal sealed record OldChanges(Revision Last, long Since, long End);
