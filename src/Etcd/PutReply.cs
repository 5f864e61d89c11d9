namespace Keelson.Etcd;

/// <param name="Header">Contains the revision of the change.</param>
/// <param name="Previous">The key before the change, if it was requested and the key existed.</param>
internal sealed record PutReply(AnswerHeader Header, StoredValue? Previous);
