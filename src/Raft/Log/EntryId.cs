namespace Keelson.Raft.Log;

/// <summary>
/// Identifies an entry in the whole cluster. Index 0 and term 0 are the position before the first entry.
/// </summary>
internal readonly record struct EntryId(LogIndex Index, Term Term)
{
    public override string ToString() => $"{Index}@{Term}";
}
