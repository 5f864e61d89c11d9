namespace Keelson.Etcd;

/// <param name="Header">
/// Contains the revision of the deletion, or the current revision if there was nothing to delete.
/// </param>
/// <param name="Deleted">The number of deleted keys.</param>
/// <param name="Previous">The deleted keys with their last values; empty unless requested.</param>
internal sealed record DeleteRangeReply(AnswerHeader Header, long Deleted, IReadOnlyList<StoredValue> Previous);
