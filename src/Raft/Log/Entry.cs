namespace Keelson.Raft.Log;

/// <summary>An entry of the replicated log. Index and term identify it in the whole cluster.</summary>
/// <param name="Term">The term of the leader that created it.</param>
/// <param name="Payload">Its content, which consensus does not interpret. Nobody may change it.</param>
internal readonly record struct Entry(LogIndex Index, Term Term, EntryKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The size that counts against limits: the payload and the entry's header in a message.</summary>
    public int Bytes => Payload.Length + 24;
}
